# These tests run the ports of a real process, on loopback and in temporary folders.
replisim_add_test(uv.clock SOURCES test_clock.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.consensus SOURCES test_consensus.c consensus_group.c LINK replisim_uv LABELS unit slow)
replisim_add_test(uv.control SOURCES test_control.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.golden SOURCES test_golden.c golden_fetch.c golden_node.c ../../lib/recorded_fetches.c ../../lib/transcripts.c
    ../../lib/vectors.c LINK replisim_uv replisim_sim LABELS unit)
replisim_add_test(uv.http SOURCES test_http.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.lag SOURCES test_lag.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.manifest_pages SOURCES test_manifest_pages.c ../../lib/manifest_bench.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.log SOURCES test_log.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.net SOURCES test_net.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.random SOURCES test_random.c LINK replisim_uv LABELS unit)
replisim_add_test(uv.refusals SOURCES test_refusals.c LINK replisim_uv LABELS unit)
# This test also runs on the simulator's store, since both have the same contract.
replisim_add_test(uv.store SOURCES test_store.c LINK replisim_uv replisim_sim LABELS unit)
replisim_add_test(uv.store_list SOURCES test_store_list.c LINK replisim_uv replisim_sim LABELS unit)
target_link_options(test_uv_store_list PRIVATE -Wl,--wrap=fdopendir)
replisim_add_test(uv.store_hash SOURCES test_store_hash.c golden_node.c LINK replisim_uv replisim_sim LABELS unit)
target_link_options(test_uv_store_hash PRIVATE -Wl,--wrap=rp_sha256_update)
if(EXISTS /dev/shm)
    add_test(NAME uv.store_in_memory COMMAND test_uv_store) # small jobs use no threads there
    set_tests_properties(uv.store_in_memory PROPERTIES LABELS unit ENVIRONMENT TMPDIR=/dev/shm)
endif()
add_test(NAME uv.net_limits COMMAND test_uv_net slow) # waits for ten-second timeouts
set_tests_properties(uv.net_limits PROPERTIES LABELS slow)
set_tests_properties(uv.net uv.net_limits PROPERTIES SKIP_RETURN_CODE 77)
add_subdirectory(durability)
