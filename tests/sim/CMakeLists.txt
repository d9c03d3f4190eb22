replisim_add_test(sim.arrivals SOURCES engine/test_arrivals.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.body SOURCES ports/store/test_body.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.capacity SOURCES cluster/test_capacity.c LINK replisim_script LABELS sim)
replisim_add_test(sim.catalog SOURCES script/test_catalog.c LINK replisim_script LABELS slow)
replisim_add_test(sim.chosen SOURCES workload/test_chosen.c LINK replisim_script LABELS slow)
replisim_add_test(sim.clock SOURCES engine/test_clock.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.clusters SOURCES cluster/test_clusters.c LINK replisim_script LABELS slow)
replisim_add_test(sim.coarse SOURCES engine/test_coarse.c LINK replisim_sim LABELS unit)
# With one seed, the two kinds of run differ by chance too. accuracy.pieces has the real limit.
add_test(NAME sim.pieces COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/engine/compare_pieces.py
    $<TARGET_FILE:replisim> ${CMAKE_CURRENT_SOURCE_DIR}/stories/large_files.lua 1 15)
set_tests_properties(sim.pieces PROPERTIES LABELS slow)
add_test(NAME sim.pieces_saturated COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/engine/test_saturated.py
    $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR}/tests/accuracy/random_load.lua)
set_tests_properties(sim.pieces_saturated PROPERTIES LABELS sim)
add_test(NAME sim.pieces_warning COMMAND ${passes_and_prints} "moved in fine pieces"
    $<TARGET_FILE:replisim> run ${CMAKE_CURRENT_SOURCE_DIR}/stories/large_files.lua
    --set case=gigabytes --set cluster.files.count=130 --set storage.hash=2GB/s)
set_tests_properties(sim.pieces_warning PROPERTIES LABELS slow)
# Random faults interrupt coarse pieces in every state. This test also runs with sanitizers.
add_test(NAME sim.coarse_storm COMMAND replisim sweep ${CMAKE_SOURCE_DIR}/scenarios/nemesis/storm.lua
    --seeds 1..3 --jobs 1 --set bytes=1MiB..6MiB --set flush_every=3s)
set_tests_properties(sim.coarse_storm PROPERTIES LABELS sim)
replisim_add_test(sim.conform SOURCES tools/peer/test_conform.c LINK replisim_peer LABELS unit)
replisim_add_test(sim.wire_page SOURCES tools/peer/test_wire_page.c LINK replisim_peer LABELS unit)
replisim_add_test(sim.fuzz_server SOURCES tools/peer/test_fuzz_server.c LINK replisim_peer LABELS unit)
replisim_add_test(sim.consensus SOURCES ports/consensus/test_consensus.c ports/consensus/consensus_harness.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.consensus_storm SOURCES ports/consensus/test_consensus_storm.c ports/consensus/consensus_harness.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.consensus_attack SOURCES ports/consensus/test_consensus_attack.c LINK replisim_script LABELS sim)
replisim_add_test(sim.consensus_ideal SOURCES ports/consensus/test_consensus_ideal.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.event_queue SOURCES engine/test_event_queue.c LINK replisim_sim LABELS unit)
target_compile_options(test_sim_event_queue PRIVATE -O2) # Its naive model takes most of the time.
replisim_add_test(sim.expect SOURCES result/test_expect.c LINK replisim_script LABELS unit)
replisim_add_test(sim.api SOURCES script/test_api.c LINK replisim_script LABELS unit)
replisim_add_test(sim.drill SOURCES script/test_drill.c LINK replisim_script LABELS unit)
replisim_add_test(sim.fault_record SOURCES engine/test_fault_record.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.faults SOURCES cluster/test_faults.c LINK replisim_script LABELS slow)
replisim_add_test(sim.fill SOURCES workload/test_fill.c LINK replisim_script LABELS sim)
replisim_add_test(sim.guarantees SOURCES guarantees/test_guarantees.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.lean SOURCES script/test_lean.c LINK replisim_script LABELS sim)
replisim_add_test(sim.judgements SOURCES guarantees/test_judgements.c LINK replisim_script LABELS sim)
target_link_options(test_sim_judgements PRIVATE
    -Wl,--wrap=sim_guarantees_judge -Wl,--wrap=sim_guarantees_update_inputs)
replisim_add_test(sim.handover SOURCES ports/consensus/test_handover.c LINK replisim_script LABELS sim)
add_test(NAME sim.idle COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/ports/consensus/compare_idle.py
    $<TARGET_FILE:replisim> ${CMAKE_CURRENT_SOURCE_DIR}/stories/idle.lua)
# A skipped heartbeat must end a peer's silence for the checkers too.
add_test(NAME sim.idle_silence COMMAND replisim run ${CMAKE_SOURCE_DIR}/scenarios/rotation/lost_without_a_word.lua
    --set shortcuts=true)
set_tests_properties(sim.idle sim.idle_silence PROPERTIES LABELS sim)
add_test(NAME sim.unchanged COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/cluster/compare_unchanged.py
    $<TARGET_FILE:replisim> ${CMAKE_CURRENT_SOURCE_DIR}/stories/unchanged.lua)
add_test(NAME sim.busy_rescans COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/cluster/compare_busy_rescans.py
    $<TARGET_FILE:replisim> ${CMAKE_CURRENT_SOURCE_DIR}/stories/busy_rescans.lua)
set_tests_properties(sim.unchanged sim.busy_rescans PROPERTIES LABELS sim)
replisim_add_test(sim.import SOURCES tools/import/test_import.c LINK replisim_import replisim_sim PkgConfig::LUA LABELS unit)
add_test(NAME sim.import.long COMMAND test_sim_import --long)
set_tests_properties(sim.import.long PROPERTIES LABELS long)
replisim_add_test(sim.judge SOURCES checkers/outside/test_judge.c LINK replisim_script LABELS sim)
replisim_add_test(sim.judgement SOURCES result/test_judgement.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.lag SOURCES lag/test_lag.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.large SOURCES cluster/test_large.c LINK replisim_script LABELS sim)
replisim_add_test(sim.literal SOURCES script/test_literal.c LINK replisim_script LABELS unit)
replisim_add_test(sim.hasher SOURCES ports/store/test_hasher.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.lua_host SOURCES base/test_lua_host.c LINK replisim_lua LABELS unit)
replisim_add_test(sim.arguments SOURCES base/test_arguments.c LINK replisim_base LABELS unit)
replisim_add_test(sim.memory SOURCES base/test_memory.c LINK replisim_base LABELS unit)
replisim_add_test(sim.machine SOURCES cluster/test_machine.c LINK replisim_script LABELS sim)
replisim_add_test(sim.matters SOURCES script/test_matters.c LINK replisim_script LABELS sim)
replisim_add_test(sim.leave SOURCES ports/consensus/test_leave.c ports/consensus/consensus_harness.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.libraft_guards SOURCES ports/consensus/test_libraft_guards.c ports/consensus/consensus_harness.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.longer_log SOURCES ports/consensus/test_longer_log.c ports/consensus/consensus_harness.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.history SOURCES truth/test_history.c LINK replisim_script LABELS sim)
add_test(NAME sim.clients
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/workload/clients.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
add_test(NAME sim.fence
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/workload/fence.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
add_test(NAME sim.clients.random
    COMMAND replisim sweep ${CMAKE_CURRENT_SOURCE_DIR}/stories/clients_random.lua --seeds 1..8 --quiet)
add_test(NAME sim.clients.random.many_seeds
    COMMAND replisim sweep ${CMAKE_CURRENT_SOURCE_DIR}/stories/clients_random.lua --seeds 9..500 --quiet)
set_tests_properties(sim.clients sim.fence sim.clients.random PROPERTIES LABELS sim)
set_tests_properties(sim.clients.random.many_seeds PROPERTIES LABELS long)
replisim_add_test(sim.service SOURCES truth/test_service.c LINK replisim_script LABELS sim slow)
replisim_add_test(sim.ledger SOURCES truth/test_ledger.c LINK replisim_script)
add_test(NAME sim.ledger.long COMMAND test_sim_ledger)
set_tests_properties(sim.ledger.long PROPERTIES LABELS long TIMEOUT 1800
    ENVIRONMENT "CK_DEFAULT_TIMEOUT=0;LEDGER_SEEDS=1000:200")
replisim_add_test(sim.loss SOURCES truth/test_loss.c LINK replisim_script LABELS sim)
replisim_add_test(sim.members SOURCES ports/consensus/test_members.c ports/consensus/consensus_harness.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.old_term SOURCES ports/consensus/test_old_term.c ports/consensus/consensus_harness.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.mixed_up SOURCES checkers/test_mixed_up.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.nemesis SOURCES nemesis/test_nemesis.c LINK replisim_script LABELS sim heavy)
replisim_add_test(sim.everything SOURCES nemesis/test_everything.c tools/search/shrink_lua.c LINK replisim_shrink
    LABELS slow)
replisim_add_test(sim.net SOURCES ports/net/test_net.c LINK replisim_sim LABELS unit)
set(compare_queues python3 ${CMAKE_CURRENT_SOURCE_DIR}/ports/net/compare_queues.py $<TARGET_FILE:replisim>
    ${CMAKE_CURRENT_SOURCE_DIR}/stories/queue.lua)
add_test(NAME sim.queues COMMAND ${compare_queues} shared 1 0.5:2000)
set_tests_properties(sim.queues PROPERTIES LABELS slow)
# At 90 % load, the formula would need 400,000 files to overcome the sampling error. The ideal queue has no such error.
add_test(NAME sim.queues.long COMMAND ${compare_queues} node,shared 1001 0.5:16000 0.75:32000 0.9:16000)
set_tests_properties(sim.queues.long PROPERTIES LABELS long TIMEOUT 1200)
replisim_add_test(sim.novelty SOURCES result/test_novelty.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.property SOURCES checkers/test_property.c checkers/bad_catchup.c checkers/bad_config.c checkers/bad_connection.c checkers/bad_consensus.c checkers/bad_log.c checkers/bad_message.c checkers/bad_model.c checkers/bad_precaution.c checkers/bad_reconcile.c checkers/bad_rows.c checkers/bad_state.c checkers/bad_transfer.c checkers/bad_wire.c checkers/bad_work.c checkers/fake_cluster.c checkers/fake_story.c checkers/fake_truth.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.property_quiet SOURCES checkers/test_property_quiet.c checkers/good_rows.c checkers/fake_cluster.c checkers/fake_story.c checkers/fake_truth.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.driver SOURCES tools/live/test_driver.c LINK replisim_live LABELS sim)
target_compile_definitions(test_sim_driver PRIVATE REPLISIM_PROGRAM="$<TARGET_FILE:replisim>")
target_link_options(test_sim_driver PRIVATE -Wl,--wrap=sim_pod_reported -Wl,--wrap=sim_pod_exited)
add_dependencies(test_sim_driver replisim)
replisim_add_test(sim.proxy SOURCES tools/live/test_proxy.c LINK replisim_live LABELS unit)
replisim_add_test(sim.raft_folder SOURCES ports/consensus/test_raft_folder.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.raft_wire SOURCES ports/consensus/test_raft_wire.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.reach SOURCES result/test_reach.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.prefix SOURCES ports/store/test_prefix.c LINK replisim_script LABELS sim)
replisim_add_test(sim.recover SOURCES truth/test_recover.c LINK replisim_script LABELS sim)
replisim_add_test(sim.releases SOURCES cluster/test_releases.c LINK replisim_script LABELS sim)
replisim_add_test(sim.result SOURCES result/test_result.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.rng SOURCES engine/test_rng.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.rollback SOURCES ports/consensus/test_rollback.c ports/consensus/consensus_harness.c LINK replisim_sim LABELS sim)
replisim_add_test(sim.sandbox SOURCES script/test_sandbox.c script/fake_world.c LINK replisim_script LABELS unit heavy)
replisim_add_test(sim.script SOURCES script/test_script.c LINK replisim_script LABELS sim)
replisim_add_test(sim.script_calls SOURCES script/test_script_calls.c LINK replisim_script LABELS sim)
replisim_add_test(sim.second_secret SOURCES cluster/test_second_secret.c LINK replisim_script LABELS sim)
replisim_add_test(sim.preflight_runs SOURCES tools/check/test_preflight_runs.c LINK replisim_lua LABELS unit)
replisim_add_test(sim.preflight_patch SOURCES tools/check/test_preflight_patch.c LINK replisim_lua LABELS unit)
replisim_add_test(sim.shown SOURCES result/test_shown.c LINK replisim_script LABELS slow)
replisim_add_test(sim.shrink SOURCES tools/search/test_shrink.c tools/search/shrink_lua.c LINK replisim_shrink LABELS sim)
replisim_add_test(sim.shrink_record SOURCES tools/search/test_shrink_record.c tools/search/shrink_lua.c
    LINK replisim_shrink LABELS sim)
replisim_add_test(sim.spawn SOURCES base/test_spawn.c LINK replisim_process LABELS unit)
replisim_add_test(sim.staleness SOURCES lag/test_staleness.c LINK replisim_script LABELS sim)
replisim_add_test(sim.store SOURCES ports/store/test_store.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.store_shared SOURCES ports/store/test_store_shared.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.store_names SOURCES ports/store/test_store_names.c ../lib/pull_bench.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.sweep_db SOURCES tools/search/test_sweep_db.c tools/search/sweep_files.c tools/search/sweep_runs.c LINK replisim_sweep PkgConfig::SQLITE3 LABELS unit heavy)
replisim_add_test(sim.sweep_summary SOURCES tools/search/test_sweep_summary.c tools/search/sweep_runs.c LINK replisim_sweep LABELS unit)
replisim_add_test(sim.sweep_merge SOURCES tools/search/test_sweep_merge.c tools/search/sweep_files.c tools/search/sweep_runs.c LINK replisim_sweep PkgConfig::SQLITE3 LABELS unit)
replisim_add_test(sim.sweep_plan SOURCES tools/search/test_sweep_plan.c LINK replisim_sweep LABELS unit)
replisim_add_test(sim.sweep_explore SOURCES tools/search/test_sweep_explore.c LINK replisim_sweep PkgConfig::JANSSON LABELS unit)
replisim_add_test(sim.heap SOURCES engine/test_heap.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.line SOURCES engine/test_line.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.trace SOURCES engine/test_trace.c LINK replisim_sim LABELS unit)
replisim_add_test(sim.trace_chrome SOURCES engine/test_trace_chrome.c LINK replisim_script LABELS sim)
replisim_add_test(sim.transfers SOURCES lag/test_transfers.c LINK replisim_script LABELS sim)
replisim_add_test(sim.twins SOURCES cluster/test_twins.c tools/search/shrink_lua.c
    LINK replisim_shrink LABELS sim)
replisim_add_test(sim.volume SOURCES tools/live/test_volume.c LINK replisim_live LABELS unit)
replisim_add_test(sim.watching SOURCES engine/test_watching.c LINK replisim_script LABELS sim)
replisim_add_test(sim.world SOURCES cluster/test_world.c LINK replisim_script LABELS sim heavy)
add_test(NAME sim.world_whole COMMAND test_sim_world whole)
set_tests_properties(sim.world_whole PROPERTIES LABELS long TIMEOUT 3600 COST 100 ENVIRONMENT "CK_DEFAULT_TIMEOUT=0")

# The sanitizer pass skips the slow tests, because it runs all scenarios, which cover the same code.
add_test(NAME sim.prefix_states COMMAND test_sim_prefix states)
set_tests_properties(sim.prefix_states PROPERTIES LABELS slow)
# The judge finds a deletion that real nodes of phase2 only log.
add_test(NAME sim.judge_live COMMAND replisim run ${CMAKE_SOURCE_DIR}/scenarios/reference/deletes_only_logged.lua
    --set release=phase2 --live replisim --verbose)
set_tests_properties(sim.judge_live PROPERTIES LABELS long PASS_REGULAR_EXPRESSION "violated no-resurrection")

# This program has one more release, `heir`, which only inherits from the newest one. Its copy of release.c replaces the
# library's object.
set(descriptions_file ${CMAKE_SOURCE_DIR}/protocol/release.c)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${descriptions_file})
file(READ ${descriptions_file} descriptions)
# Only the newest release can be a preview. If it is one, so is its heir.
string(REGEX MATCH "\\.preview_commit = \"[0-9a-f]+\"" preview "${descriptions}")
string(REGEX REPLACE "(ARC_RELEASES\\[\\] = [^;]*{([A-Z0-9_]+)})[, \n]*};"
    "\\1, {SUCCESSOR_OF(\\2, \"heir\", \"a copy\"), .versions = {.first = \"90.01.1\", .last = \"90.01.1\", ${preview}}}};"
    descriptions "${descriptions}")
file(CONFIGURE OUTPUT heir_release.c CONTENT "@descriptions@" @ONLY)
add_executable(replisim_heir ${CMAKE_CURRENT_BINARY_DIR}/heir_release.c $<TARGET_OBJECTS:replisim>)
target_link_libraries(replisim_heir PRIVATE ${replisim_libraries})
add_test(NAME sim.inheritance COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_inheritance.sh $<TARGET_FILE:replisim>
    ${CMAKE_SOURCE_DIR} $<TARGET_FILE:replisim_heir>)
set_tests_properties(sim.inheritance PROPERTIES LABELS slow)

foreach(case slow_reader_keeps_inputs input_deleted no_holder compactor_killed snapshot_keeps_output single_node
        failed_fetch_keeps_inputs holder_1_lost holder_2_lost compactor_gone barrier_at_each_poll output_removed
        without_replication)
    add_test(NAME sim.staged_compaction.${case}
        COMMAND replisim run ${CMAKE_CURRENT_SOURCE_DIR}/stories/staged_compaction.lua --set case=${case})
    set_tests_properties(sim.staged_compaction.${case} PROPERTIES LABELS sim)
endforeach()
foreach(case refuses_older survives_restarts all_roll_back leader_first leader_last older_node_restarts)
    add_test(NAME sim.staging_switch.${case}
        COMMAND replisim run ${CMAKE_CURRENT_SOURCE_DIR}/stories/staging_switch.lua --set case=${case})
    set_tests_properties(sim.staging_switch.${case} PROPERTIES LABELS sim)
endforeach()
foreach(case barrier_too_short stop_keeps_journal written_back_before_power_loss wal_syncs_journal missing_file_is_dropped
        vanished_file_is_deleted settled_file_stays_deleted roll_back_ignores_journal upgrade_ignores_older_files
        leader_checks_origin kill_before_append)
    add_test(NAME sim.outbox.${case}
        COMMAND replisim run ${CMAKE_CURRENT_SOURCE_DIR}/stories/outbox.lua --set case=${case})
    set_tests_properties(sim.outbox.${case} PROPERTIES LABELS sim)
endforeach()
foreach(case replayed_rows_are_registered interrupted_flush_is_repeated reader_gets_no_stream)
    add_test(NAME sim.outbox.${case}
        COMMAND replisim run ${CMAKE_CURRENT_SOURCE_DIR}/stories/outbox_clients.lua --set case=${case})
    set_tests_properties(sim.outbox.${case} PROPERTIES LABELS sim)
endforeach()

# The open connections violate no-leaks in Arc, so the scenario accepts that property.
add_test(NAME sim.stop_during_a_staged_download
    COMMAND replisim run ${CMAKE_CURRENT_SOURCE_DIR}/stories/stop_during_a_staged_download.lua --json)
set_tests_properties(sim.stop_during_a_staged_download PROPERTIES LABELS sim FAIL_REGULAR_EXPRESSION "count/files")

replisim_assign_shares()
