# Each test_NAME.sh is the test cli.NAME. It gets the program, the sources, and the build folder.
file(GLOB scripts CONFIGURE_DEPENDS test_*.sh)
foreach(script IN LISTS scripts)
    string(REGEX REPLACE ".*/test_(.*)\\.sh$" "cli.\\1" name ${script})
    add_test(NAME ${name} COMMAND sh ${script} $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR}
        ${CMAKE_BINARY_DIR})
    set_tests_properties(${name} PROPERTIES LABELS sim SKIP_RETURN_CODE 77)
endforeach()
# The sanitizers skip the slow tests. The tests of sim/ and reports/ cover the commands that these run.
set_tests_properties(cli.check_clients cli.check_delivery cli.check_fields cli.check_fixes cli.check_operations
    cli.check_output cli.check_placement cli.check_problems cli.check_services cli.check_sizes cli.check_upgrade
    cli.check_answer cli.check_change cli.shrink cli.sweep cli.explore cli.explain cli.loss cli.report
    cli.each_step cli.explain_necessary cli.explain_story cli.shrink_cluster cli.import_setup
    cli.action cli.pull_requests cli.install cli.recipes cli.ci cli.deploy cli.api_page cli.docs_commands cli.complete cli.describe cli.config cli.lag cli.matrix
    cli.capacity cli.capacity_advice cli.capacity_limits cli.capacity_machine cli.check_load cli.reworded
    cli.lag_answer cli.check_pace cli.check_progress cli.check_properties cli.leading_cause cli.naive_account
    cli.manifests_templates cli.lower_bounds_faults cli.one_figure cli.check_scenarios cli.check_review
    cli.image_settings cli.check_gate cli.check_culprit cli.check_acceptance
    PROPERTIES LABELS slow)
# These tests start real nodes or fuzzers, and mostly wait for real time to pass.
set_tests_properties(cli.arc_mock cli.calibrate cli.conform cli.conform_listen cli.conform_tls cli.fuzz cli.fuzz_listen
    cli.conform_optional cli.fuzz_client cli.fuzz_findings cli.fuzz_protocol
    cli.node cli.node_drill cli.node_force cli.node_operations cli.node_stale cli.node_trace cli.node_unwritable
    cli.stored_forgotten cli.stored_fuzz cli.stored_killed cli.stored_nodes cli.stuck cli.traces
    PROPERTIES LABELS heavy)
set_tests_properties(cli.bundled cli.live_verdicts cli.fuzz_command cli.fuzz_leaks cli.fuzz_verdicts cli.fuzz_waits
    cli.fuzz_pass cli.peer_mistakes cli.exit_codes cli.peer_verdicts PROPERTIES LABELS heavy)
# This test waits for two minutes, so it starts first.
set_tests_properties(cli.live_scenarios PROPERTIES LABELS slow COST 1000)
# These tests feed the program files and arguments, so every submission runs them under the sanitizers.
set_tests_properties(cli.bad_input cli.decisions cli.declare
    cli.encodings cli.import_formats cli.import_k8s cli.manifests
    cli.options cli.stored cli.values
    PROPERTIES LABELS input)
# An example in the help is a live run of a minute, so this test starts first.
set_tests_properties(cli.real_time PROPERTIES LABELS slow COST 1000)
set_tests_properties(cli.editor_types PROPERTIES LABELS lint)
add_test(NAME cli.docs_commands_all COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_docs_commands.sh $<TARGET_FILE:replisim>
    ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR} all)
add_test(NAME cli.leading_cause_all COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_leading_cause.sh $<TARGET_FILE:replisim>
    ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR} 1)
add_test(NAME cli.manifests_templates_all COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_manifests_templates.sh
    $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR} all)
add_test(NAME cli.check_review_all COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_check_review.sh $<TARGET_FILE:replisim>
    ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR} all)
add_test(NAME cli.named_defects COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/named_defects.py $<TARGET_FILE:replisim> 1001 20 1)
set_tests_properties(cli.docs_commands_all cli.check_apply cli.check_edits cli.check_samples cli.fuzz_package
    cli.named_defects cli.capacity_live cli.leading_cause_all cli.manifests_templates_all cli.check_review_all
    PROPERTIES LABELS long TIMEOUT 3600)
# These tests judge the answer of `check` and not its runs, so they share a cache, which starts empty.
if(NOT REPLISIM_SANITIZE)
    set(cache ${CMAKE_CURRENT_BINARY_DIR}/shared-cache)
    add_test(NAME cli.empty_shared_cache COMMAND ${CMAKE_COMMAND} -E rm -rf ${cache})
    set_tests_properties(cli.empty_shared_cache PROPERTIES LABELS "unit;source" FIXTURES_SETUP shared_cache)
    set_tests_properties(cli.check_acceptance cli.check_admission cli.check_answer cli.check_change
        cli.check_delivery cli.check_evidence cli.check_fields cli.check_fixes cli.check_gate
        cli.check_output cli.check_placement cli.check_problems cli.check_review cli.check_services
        cli.check_upgrade cli.check_volumes cli.stored_accepted cli.stored_baseline cli.stored_check
        PROPERTIES ENVIRONMENT REPLISIM_TEST_CACHE=${cache} FIXTURES_REQUIRED shared_cache)
endif()
# determinism.builds compares the program that this test builds.
set_tests_properties(cli.fuzz_package PROPERTIES FIXTURES_SETUP package)

# The program with defects planted in it, for cli.diff, cli.hashes and cli.shrink.
add_executable(replisim_planted planted.c $<TARGET_OBJECTS:replisim>)
target_link_libraries(replisim_planted PRIVATE ${replisim_libraries})
# Users build with GNU ld, which needs the libraries in the right order, unlike mold. This link checks that order.
target_link_options(replisim_planted PRIVATE -fuse-ld=bfd
    -Wl,--wrap=sim_event_queue_add -Wl,--wrap=sim_trace_note_words
    -Wl,--wrap=sim_pod_pause -Wl,--wrap=sim_body_sha256 -Wl,--wrap=sim_hasher_port)

# The program as it is built without a Lua compiler. cli.reworded edits the source of the modules in it.
add_executable(replisim_uncompiled $<TARGET_OBJECTS:replisim>)
target_link_libraries(replisim_uncompiled PRIVATE ${replisim_libraries})
replisim_embed_lua(replisim_uncompiled "")

# Tests which addresses `replisim conform` may dial.
replisim_add_test(cli.conform_peer SOURCES test_conform_peer.c LINK replisim_peer LABELS unit)

replisim_assign_shares()
