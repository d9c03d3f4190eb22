# replisim_add_bench(NAME [CPUS 2] [SOURCES file... LINK target...] [COMMAND word...]) adds the test bench.NAME, in which
# judge.py compares the benchmark's metrics with metrics.txt. With SOURCES, COMMAND has the arguments of bench_NAME.
#
# The arguments in this file reduce the costly benchmarks. Without them, each runs at full size.
function(replisim_add_bench name)
    cmake_parse_arguments(B "" "CPUS" "SOURCES;LINK;COMMAND" ${ARGN})
    if(B_SOURCES)
        add_executable(bench_${name} ${B_SOURCES})
        target_link_libraries(bench_${name} PRIVATE ${B_LINK} replisim_options)
        target_compile_definitions(bench_${name} PRIVATE REPLISIM_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
        list(PREPEND B_COMMAND $<TARGET_FILE:bench_${name}>)
    endif()
    set(options "")
    if(B_CPUS)
        list(APPEND options --cpus ${B_CPUS})
    endif()
    if(NOT CMAKE_BUILD_TYPE MATCHES "^Rel" OR REPLISIM_SANITIZE OR REPLISIM_COVERAGE)
        list(APPEND options --aims-only)
    endif()
    add_test(NAME bench.${name} COMMAND python3 ${here}/judge.py run ${options} ${name} ${B_COMMAND})
    set_tests_properties(bench.${name} PROPERTIES LABELS bench TIMEOUT 1200 RUN_SERIAL TRUE SKIP_RETURN_CODE 77)
    set(benchmarks ${benchmarks} ${name} PARENT_SCOPE)
endfunction()

set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(program $<TARGET_FILE:replisim>)
set(benchmarks "")

replisim_add_bench(queue SOURCES bench_queue.c heap_queue.c LINK replisim_sim)
replisim_add_bench(idle SOURCES bench_idle.c bench.c LINK replisim_script)
replisim_add_bench(rotation SOURCES bench_rotation.c bench.c LINK replisim_script)
replisim_add_bench(pull SOURCES bench_pull.c bench.c LINK replisim_script)
replisim_add_bench(manifest SOURCES bench_manifest.c bench.c LINK replisim_script)
replisim_add_bench(nemesis SOURCES bench_nemesis.c bench.c LINK replisim_script)
replisim_add_bench(memory SOURCES bench_memory.c bench.c LINK replisim_script)
replisim_add_bench(growth SOURCES bench_growth.c apart.c bench.c LINK replisim_script COMMAND 30000)
replisim_add_bench(nodes SOURCES bench_nodes.c apart.c bench.c LINK replisim_script COMMAND 300)
replisim_add_bench(sweep CPUS 2 SOURCES bench_sweep.c bench.c LINK replisim_sweep)

# ns-3 is C++, which nothing else here needs.
find_library(REPLISIM_NS3 ns3-core)
find_program(REPLISIM_CXX NAMES c++ g++ clang++)
set(ns3 "")
if(REPLISIM_NS3 AND REPLISIM_CXX AND NOT REPLISIM_SANITIZE)
    enable_language(CXX)
    add_executable(phold_ns3 phold_ns3.cc)
    target_compile_features(phold_ns3 PRIVATE cxx_std_23)
    set_target_properties(phold_ns3 PROPERTIES CXX_SCAN_FOR_MODULES OFF) # clang-tidy rejects the flags of that scan.
    target_link_libraries(phold_ns3 PRIVATE ${REPLISIM_NS3})
    set(ns3 $<TARGET_FILE:phold_ns3>)
endif()
replisim_add_bench(ns3 COMMAND sh ${here}/other_queues.sh $<TARGET_FILE:bench_queue> ns-3 ${ns3})
replisim_add_bench(simpy COMMAND sh ${here}/other_queues.sh $<TARGET_FILE:bench_queue> SimPy)

replisim_add_bench(report COMMAND sh ${here}/report.sh ${program})
replisim_add_bench(throughput CPUS 2 COMMAND sh ${CMAKE_SOURCE_DIR}/tests/uv/throughput.sh ${program} --reduced)
replisim_add_bench(lag COMMAND python3 ${here}/lag_questions.py ${program})
replisim_add_bench(production COMMAND python3 ${here}/production.py ${program} 30000)

set(check python3 ${here}/check.py ${program} --row)
replisim_add_bench(check_cpu CPUS 2 COMMAND ${check} cpu --only pod-crash)
replisim_add_bench(check_growth COMMAND ${check} growth --only rolling-restart --seeds 1..1)
replisim_add_bench(check_terabyte CPUS 2 COMMAND ${check} terabyte --only node-drain,node-loss)
# Every fourth case, and the first ones with the two operations that those lack.
replisim_add_bench(check_shortcuts CPUS 2 COMMAND ${check} shortcuts --only-cases 1 5 9 13 17 21 25 29 2 6)
replisim_add_bench(check_objects COMMAND ${check} objects)
replisim_add_bench(check_load CPUS 2 COMMAND python3 ${here}/check_load.py ${program})

# Defects can be planted only in the build of the preset `check`. The table has their metrics in every build.
if(CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/check")
    replisim_add_bench(shrink
        COMMAND sh ${CMAKE_SOURCE_DIR}/tests/mutants/shrink.sh ${CMAKE_SOURCE_DIR} --recorded)
    set_tests_properties(bench.shrink PROPERTIES TIMEOUT 3600)
else()
    list(APPEND benchmarks shrink)
endif()

add_test(NAME rules.benchmarks COMMAND python3 ${here}/test_judge.py ${benchmarks})
set_tests_properties(rules.benchmarks PROPERTIES LABELS "unit;source")
