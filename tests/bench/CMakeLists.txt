# replisim_add_bench(NAME SOURCES file... LINK target...): ctest name bench.NAME, label bench.
# Each bench checks a ratio to a baseline that runs in the same process. It can fail only in optimised builds.
function(replisim_add_bench name)
    cmake_parse_arguments(B "" "" "SOURCES;LINK" ${ARGN})
    add_executable(bench_${name} ${B_SOURCES})
    target_link_libraries(bench_${name} PRIVATE ${B_LINK} replisim_options)
    target_compile_definitions(bench_${name} PRIVATE REPLISIM_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
    add_test(NAME bench.${name} COMMAND bench_${name})
    set_tests_properties(bench.${name} PROPERTIES LABELS bench TIMEOUT 600 RUN_SERIAL TRUE)
endfunction()

replisim_add_bench(queue SOURCES bench_queue.c heap_queue.c LINK replisim_sim)
replisim_add_bench(rotation SOURCES bench_rotation.c bench.c LINK replisim_script)
replisim_add_bench(pull SOURCES bench_pull.c bench.c LINK replisim_script)
replisim_add_bench(manifest SOURCES bench_manifest.c bench.c LINK replisim_script)
replisim_add_bench(nemesis SOURCES bench_nemesis.c bench.c LINK replisim_script)
replisim_add_bench(memory SOURCES bench_memory.c bench.c LINK replisim_script)
replisim_add_bench(growth SOURCES bench_growth.c apart.c bench.c LINK replisim_script)
replisim_add_bench(nodes SOURCES bench_nodes.c apart.c bench.c LINK replisim_script)
replisim_add_bench(sweep SOURCES bench_sweep.c bench.c LINK replisim_sweep)

# ns-3 is C++, which nothing else here needs.
find_library(REPLISIM_NS3 ns3-core)
find_program(REPLISIM_CXX NAMES c++ g++ clang++)
set(ns3 "")
if(REPLISIM_NS3 AND REPLISIM_CXX AND NOT REPLISIM_SANITIZE)
    enable_language(CXX)
    add_executable(phold_ns3 phold_ns3.cc)
    target_compile_features(phold_ns3 PRIVATE cxx_std_20)
    target_link_libraries(phold_ns3 PRIVATE ${REPLISIM_NS3})
    set(ns3 $<TARGET_FILE:phold_ns3>)
endif()
add_test(NAME bench.other_queues
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/other_queues.sh $<TARGET_FILE:bench_queue> ${ns3})
set_tests_properties(bench.other_queues PROPERTIES LABELS bench TIMEOUT 600 RUN_SERIAL TRUE SKIP_RETURN_CODE 77)

add_test(NAME bench.report COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/report.sh $<TARGET_FILE:replisim>)
set_tests_properties(bench.report PROPERTIES LABELS bench TIMEOUT 300 RUN_SERIAL TRUE SKIP_RETURN_CODE 77)

add_test(NAME bench.production
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/production.py $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
add_test(NAME bench.pieces COMMAND python3 ${CMAKE_SOURCE_DIR}/tests/sim/engine/compare_pieces.py
    $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR}/tests/sim/stories/large_files.lua 8 5)
add_test(NAME bench.random_pieces COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/random_pieces.py $<TARGET_FILE:replisim> 1)
set_tests_properties(bench.production bench.pieces bench.random_pieces PROPERTIES LABELS bench TIMEOUT 1200 RUN_SERIAL TRUE)

foreach(row cpu growth terabyte shortcuts nemesis objects)
    add_test(NAME bench.check_${row}
        COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/check.py $<TARGET_FILE:replisim> --row ${row})
    set_tests_properties(bench.check_${row} PROPERTIES LABELS bench TIMEOUT 3600 RUN_SERIAL TRUE SKIP_RETURN_CODE 77)
endforeach()
