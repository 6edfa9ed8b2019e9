# Speed is measured here and never asserted. The benchmarks are built only on request, at -O2:
#   cmake --preset package -DDSYS_TESTS=ON && cmake --build build/package --target dsys_bench
add_executable(dsys_bench EXCLUDE_FROM_ALL cache_bench.cpp hashring_bench.cpp history_bench.cpp loadbalancer_bench.cpp
  queue_bench.cpp raft_bench.cpp rivals_bench.cpp search_bench.cpp startup_bench.cpp transactions_bench.cpp)
target_link_libraries(dsys_bench PRIVATE dsys_cache dsys_loadbalancer dsys_queue dsys_raft dsys_history
  Boost::headers dsys_fmt benchmark::benchmark benchmark::benchmark_main)
target_compile_definitions(dsys_bench PRIVATE DSYS_PROGRAM="$<TARGET_FILE:dsys>")
add_dependencies(dsys_bench dsys)

# What others have made for the same, where it is installed: scripts/dev/side_by_side compares.
foreach(rival leveldb rocksdb ns3-core)
  string(TOUPPER ${rival} name)
  string(REPLACE "-" "_" name ${name})
  find_library(DSYS_${name} ${rival})
  if(DSYS_${name})
    target_link_libraries(dsys_bench PRIVATE ${DSYS_${name}})
    target_compile_definitions(dsys_bench PRIVATE DSYS_HAS_${name})
  endif()
endforeach()
