# A program each for what comes from outside; scripts/check fuzz runs them over their corpus and
# from there on.
function(dsys_fuzz name source)
  cmake_parse_arguments(FUZZ "" "" "LIBRARIES;DEFINITIONS" ${ARGN})
  add_executable(fuzz_${name} main.cpp ${source})
  target_link_libraries(fuzz_${name} PRIVATE ${FUZZ_LIBRARIES} Boost::headers dsys_fmt)
  target_compile_definitions(fuzz_${name} PRIVATE ${FUZZ_DEFINITIONS})
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer)
endfunction()
dsys_fuzz(edn datum.cpp LIBRARIES dsys_node_protocol DEFINITIONS FUZZED_SYNTAX=edn)
dsys_fuzz(json datum.cpp LIBRARIES dsys_node_protocol DEFINITIONS FUZZED_SYNTAX=json)
dsys_fuzz(fault fault.cpp LIBRARIES dsys_simulator)
dsys_fuzz(script script.cpp LIBRARIES dsys_problems)
dsys_fuzz(protocol protocol.cpp LIBRARIES dsys_problems)
