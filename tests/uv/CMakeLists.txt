# The ports of a real process, on loopback and in temporary folders.
replisim_add_test(uv.clock SOURCES test_clock.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.consensus SOURCES test_consensus.c consensus_group.c LINK replisim_uv LABELS unit slow)
replisim_add_test(uv.control SOURCES test_control.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.golden SOURCES test_golden.c golden_fetch.c golden_node.c ../lib/recorded_fetches.c ../lib/transcripts.c
    ../lib/vectors.c LINK replisim_uv replisim_sim LABELS unit)
replisim_add_test(uv.http SOURCES test_http.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.lag SOURCES test_lag.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.log SOURCES test_log.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.net SOURCES test_net.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.random SOURCES test_random.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.refusals SOURCES test_refusals.c LINK replisim_uv LABELS unit)
# Also over the simulator's store: both keep the same promises.
replisim_add_test(uv.store SOURCES test_store.c LINK replisim_uv replisim_sim LABELS unit)
replisim_add_test(uv.store_sync SOURCES test_store_sync.c LINK replisim_uv replisim_sim LABELS unit)
target_link_options(test_uv_store_sync PRIVATE -Wl,--wrap=fsync)
if(EXISTS /dev/shm)
    add_test(NAME uv.store_in_memory COMMAND test_uv_store) # where no threads are used
    set_tests_properties(uv.store_in_memory PROPERTIES LABELS unit TIMEOUT 120
        ENVIRONMENT "CK_TIMEOUT_MULTIPLIER=10;TMPDIR=/dev/shm")
endif()
add_test(NAME uv.net_limits COMMAND test_uv_net slow) # waits for limits of ten seconds
set_tests_properties(uv.net_limits PROPERTIES LABELS slow TIMEOUT 120 ENVIRONMENT "CK_TIMEOUT_MULTIPLIER=10")
set_tests_properties(uv.net uv.net_limits PROPERTIES SKIP_RETURN_CODE 77)

if(NOT TARGET replisim)
    return()
endif()
# Whole processes. A few rounds; `tests/uv/kill_rounds.sh PROGRAM 100` are many.
add_test(NAME uv.kill_rounds
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/kill_rounds.sh $<TARGET_FILE:replisim> 4 80)
add_test(NAME uv.node_faults
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/node_faults.sh $<TARGET_FILE:replisim>)
add_test(NAME uv.secret_change
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/secret_change.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR})
set_tests_properties(uv.secret_change PROPERTIES LABELS "sim;slow" TIMEOUT 300)
add_test(NAME uv.handover
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/handover.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR})
set_tests_properties(uv.handover PROPERTIES LABELS "sim;slow" TIMEOUT 300)
add_test(NAME uv.shared_name
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/shared_name.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR})
set_tests_properties(uv.shared_name PROPERTIES LABELS "sim;slow" TIMEOUT 300)
add_test(NAME uv.signed_requests
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/signed_requests.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR})
set_tests_properties(uv.signed_requests PROPERTIES LABELS "sim;slow" TIMEOUT 300)
foreach(name data_folder full_volume upgrade)
    add_test(NAME uv.${name}
        COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR})
    set_tests_properties(uv.${name} PROPERTIES LABELS "sim;slow" TIMEOUT 300 SKIP_RETURN_CODE 77)
endforeach()
# `sh tests/uv/throughput.sh PROGRAM` shows the figures.
add_test(NAME bench.throughput
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/throughput.sh $<TARGET_FILE:replisim>)
set_tests_properties(bench.throughput PROPERTIES LABELS bench TIMEOUT 900 RUN_SERIAL TRUE)
add_test(NAME uv.network_faults
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/network_faults.sh $<TARGET_FILE:replisim>)
set_tests_properties(uv.kill_rounds PROPERTIES LABELS "sim;slow" TIMEOUT 300)
# Their waits are real ones, and long where something fails.
set_tests_properties(uv.node_faults PROPERTIES LABELS long TIMEOUT 300)
set_tests_properties(uv.network_faults PROPERTIES LABELS long TIMEOUT 600 SKIP_RETURN_CODE 77)
