# What `dsys service grpc` runs. It is a program of its own, since gRPC brings some fifty shared
# libraries; those are not built for the sanitizers.
if(DSYS_SANITIZE OR (NOT DSYS_WITH STREQUAL "all" AND NOT "grpc" IN_LIST DSYS_WITH))
  return()
endif()
# The tools first: Debian packs them apart, and gRPC's own CMake files insist on them.
find_program(grpc_plugin grpc_cpp_plugin NO_CACHE)
find_program(protoc protoc NO_CACHE)
if(grpc_plugin AND protoc)
  find_package(gRPC CONFIG QUIET)
endif()
if(NOT gRPC_FOUND)
  message(STATUS "dsys-grpc is left out: gRPC is missing (scripts/setup grpc installs it)")
  return()
endif()

set(generated payments.pb.cc payments.pb.h payments.grpc.pb.cc payments.grpc.pb.h)
add_custom_command(
  OUTPUT ${generated}
  COMMAND ${protoc} --proto_path=${CMAKE_CURRENT_SOURCE_DIR} --cpp_out=. --grpc_out=.
          --plugin=protoc-gen-grpc=${grpc_plugin} payments.proto
  DEPENDS payments.proto ${protoc} ${grpc_plugin}
  VERBATIM)
set_source_files_properties(${generated} PROPERTIES COMPILE_OPTIONS -w SKIP_UNITY_BUILD_INCLUSION ON)

add_executable(dsys-grpc call.cpp main.cpp story.cpp ${generated})
target_include_directories(dsys-grpc SYSTEM PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
target_link_libraries(dsys-grpc PRIVATE dsys_terminal dsys_formats Boost::headers dsys_fmt gRPC::grpc++ protobuf::libprotobuf)
target_compile_options(dsys-grpc PRIVATE ${dsys_flags_COLD})
set_target_properties(dsys-grpc PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
include(GNUInstallDirs)
# Optional for whoever has built only the target dsys.
install(TARGETS dsys-grpc RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR} OPTIONAL)
