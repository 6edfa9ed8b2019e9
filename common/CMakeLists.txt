# The first demo waits for these folders. They share a few translation units, because each unit repeats
# the same template instantiations. The HOT units have what runs for every event or state.
dsys_unit(setup COLD
  os/*.cpp terminal/*.cpp fault_injection/*.cpp formats/json.cpp formats/json_text.cpp
  formats/statements.cpp core/error.cpp core/numbers.cpp core/suggestion.cpp trace/notation.cpp trace/quotation.cpp
  properties/flaw.cpp properties/metrics.cpp
  simulator/exchange.cpp simulator/fault.cpp simulator/random_fault.cpp simulator/step_text.cpp
  node_protocol/protocol_types.cpp node_protocol/state_fields.cpp
  model_checker/exploration.cpp model_checker/saved_counterexample.cpp)
dsys_unit(events HOT core/*.cpp formats/*.cpp trace/*.cpp simulator/*.cpp node_protocol/*.cpp)
dsys_unit(checking HOT properties/*.cpp model_checker/*.cpp)
dsys_unit(stories COLD problem/*.cpp narration/*.cpp visualizer/*.cpp study/*.cpp starter_kits/*.cpp)

# One library per subsystem. This link graph is the only statement of the layers: a folder may include
# the folders that it USES, directly or not, and scripts/dev/check_rules holds the includes to it.
dsys_library(core EXTERNAL Threads::Threads)
dsys_library(os USES core)
dsys_library(formats USES os EXTERNAL nlohmann_json::nlohmann_json)
dsys_library(table HOT SOURCES formats/table/*.cpp USES formats)
dsys_library(terminal USES os EXTERNAL dsys_cmark dsys_utf8proc)
dsys_library(net USES formats)
dsys_library(history HOT SOURCES history/*.cpp history/*/*.cpp USES formats terminal)

dsys_library(trace USES formats)
dsys_library(simulator USES trace)
dsys_library(fault_injection USES simulator)
dsys_library(properties USES fault_injection)
dsys_library(node_protocol USES trace)
dsys_library(model_checker USES properties terminal)
dsys_library(problem USES model_checker node_protocol)

dsys_library(narration USES problem)
dsys_library(visualizer USES narration EXTERNAL dsys_page_files)
dsys_library(play SOURCES visualizer/play/*.cpp USES visualizer net)
dsys_library(study USES narration EXTERNAL dsys_interview_files)
dsys_library(interview SOURCES study/interview/*.cpp USES study)
dsys_library(starter_kits USES narration)
dsys_library(kit_generator SOURCES starter_kits/generator/*.cpp USES starter_kits EXTERNAL dsys_kit_files)
dsys_library(solution_viewer SOURCES starter_kits/solution_viewer/*.cpp USES kit_generator study EXTERNAL dsys_solution_files)
dsys_library(grading USES starter_kits visualizer)
dsys_library(classroom SOURCES grading/classroom/*.cpp USES grading)
dsys_library(engines USES narration net)

set(here ${CMAKE_CURRENT_SOURCE_DIR})
dsys_embed(page_files dsys::visualizer ${here}/visualizer *.html *.css *.js)
dsys_embed(interview_files dsys::interview ${here}/study/interview order.md)
# A folder with a node.template is a language.
file(GLOB kit_folders RELATIVE ${here} CONFIGURE_DEPENDS starter_kits/*/node.template)
list(TRANSFORM kit_folders REPLACE "node.template" "*")
dsys_embed(kit_files dsys::starter_kits ${here} ${kit_folders} node_protocol/README.md)
set(extensions cpp go java mjs py)
list(TRANSFORM extensions PREPEND "*/solutions/*/[Nn]ode." OUTPUT_VARIABLE solutions)
dsys_embed(solution_files dsys::solutions ${PROJECT_SOURCE_DIR}/problems ${solutions})
