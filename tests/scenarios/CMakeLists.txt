set(seeds ${CMAKE_CURRENT_SOURCE_DIR}/seeds.sh)

# Every scenario is a test. A few seeds run by default, and the rest of twenty under the label `long`, which has its own
# command. Scenarios that depend most on randomness get a hundred.
file(GLOB_RECURSE found RELATIVE ${CMAKE_SOURCE_DIR} CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/scenarios/*.lua)
list(FILTER found EXCLUDE REGEX "/_") # helpers of `require`, and the templates that need --manifests
if(REPLISIM_SANITIZE)
    set(few 1)
    set(regression_seeds 1)
else()
    set(few 2)
    set(regression_seeds 3)
endif()
math(EXPR rest "${few} + 1")
function(seeds_test name scenario first last label)
    add_test(NAME ${name} COMMAND sh ${seeds} --fingerprints ${first} ${last} ${scenario}
        WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
    set_tests_properties(${name} PROPERTIES LABELS ${label}
        ENVIRONMENT "REPLISIM_PROGRAM=$<TARGET_FILE:replisim>")
endfunction()
foreach(scenario IN LISTS found)
    string(REGEX REPLACE "^scenarios/(.*)\\.lua$" "\\1" name ${scenario})
    string(REPLACE "/" "." name ${name})
    if(name STREQUAL "nemesis.hurricane") # seconds per seed; `sh tests/run.sh --nemesis` runs many
        if(REPLISIM_SANITIZE)
            seeds_test(scenarios.${name} ${scenario} 1 1 long)
        else()
            seeds_test(scenarios.${name} ${scenario} 1 1 sim)
        endif()
        seeds_test(scenarios.${name}.twenty_seeds ${scenario} 2 20 long)
        continue()
    endif()
    seeds_test(scenarios.${name} ${scenario} 1 ${few} sim)
    seeds_test(scenarios.${name}.twenty_seeds ${scenario} ${rest} 20 long)
    if(name MATCHES "^(rotation|mixed)\\." AND NOT name MATCHES "ten_times|beside_another|years_of_pods")
        seeds_test(scenarios.${name}.hundred_seeds ${scenario} 21 100 long)
    endif()
endforeach()

# seeds.sh also compares each summary with its own measurements.
seeds_test(scenarios.summaries scenarios/nemesis/everything.lua 1001 1040 slow)
seeds_test(scenarios.summaries.five_hundred_seeds scenarios/nemesis/everything.lua 1041 1540 long)
add_test(NAME scenarios.ordinary_use
    COMMAND replisim sweep ${PROJECT_SOURCE_DIR}/scenarios/nemesis/everything.lua --set ordinary=1 --seeds 1..40 --jobs 1)
set_tests_properties(scenarios.ordinary_use PROPERTIES LABELS "sim;slow")

# These seeds reach orders of events that depend on the timing of the whole run. A seed whose faults end shortly
# before the scenario does needs a limit on `refused`, because its last writes find no writer.
function(ordinary_seed_test name seed)
    add_test(NAME scenarios.${name}
        COMMAND replisim run ${PROJECT_SOURCE_DIR}/scenarios/nemesis/everything.lua --set ordinary=1 --set siege=0
            --set core=0 --set busy=0.1 --seed ${seed} ${ARGN})
    set_tests_properties(scenarios.${name} PROPERTIES LABELS sim)
endfunction()
# A pull begins while another one gives up the last place for a partial file.
ordinary_seed_test(place_during_release 83011386)
# A walk reaches a file that the node's own rewrite has replaced, before the disk reports that.
ordinary_seed_test(walk_during_rewrite 85005435 --at-most refused=100)
# A starting node has no leader for minutes, and only then begins to wait for the holder of lost files.
ordinary_seed_test(lost_files_without_leader 85010988)
# A copy is damaged after an interrupted start has verified it, and its first repair fails.
ordinary_seed_test(damage_between_starts 85039599)
# A file is rewritten before the barrier of a starting node, while that node publishes the old version.
ordinary_seed_test(rewrite_before_barrier 416401739)
# A paused voter receives old leave notices, and stops before the restarted peers have joined it.
ordinary_seed_test(late_leave_notices 416401395 --at-most refused=100)
# The successor of a misconfigured node appears while the generator restores the configuration.
ordinary_seed_test(late_successor 416403409 --at-most refused=100)
# A writer hears from a silent leader between two ticks, and accepts a file before it reports that leader.
ordinary_seed_test(leader_between_ticks 416451230 --at-most refused=100)
# A full queue displaces the source of a merge, and refuses it again before that pull has reported its end.
ordinary_seed_test(displaced_stand_in 416456798)

# Some planted defects are visible only to the sanitizers. Every submission runs the scenarios that find them there.
file(GLOB patches ${CMAKE_SOURCE_DIR}/tests/mutants/*.patch)
foreach(patch IN LISTS patches)
    file(STRINGS ${patch} claims REGEX "^found by: sanitized ")
    string(REGEX MATCHALL "[a-z0-9_]+/[a-z0-9_]+" names "${claims}")
    foreach(name IN LISTS names)
        string(REPLACE "/" "." name ${name})
        set_tests_properties(scenarios.${name} PROPERTIES LABELS input)
    endforeach()
endforeach()

# A crash during the hand-over can destroy the only copies of its two files.
set(handover_limits --at-most lost=2)
foreach(name rotation merge handover)
    add_test(NAME scenarios.steps.${name}.each_step
        COMMAND ${passes_and_prints} "No single fault at any of [0-9]+ steps violates a property"
            $<TARGET_FILE:replisim> sweep ${CMAKE_SOURCE_DIR}/scenarios/steps/${name}.lua --each-step --jobs 1
            ${${name}_limits})
    set_tests_properties(scenarios.steps.${name}.each_step PROPERTIES LABELS long)
endforeach()

# In these scenarios a correct node looks faulty. No check may fail.
foreach(name merged_file_removed_by_hand stop_behind_a_refusing_leader no_leader_to_learn_from
    paused_during_a_presence_check load_follows_a_failover successor_started_early)
    seeds_test(scenarios.quiet.${name} tests/scenarios/quiet/${name}.lua 1 ${few} sim)
endforeach()

# These are reduced failures of scenarios/nemesis/everything.lua.
file(GLOB regressions RELATIVE ${CMAKE_SOURCE_DIR} CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/tests/regressions/*.lua)
foreach(scenario IN LISTS regressions)
    get_filename_component(name ${scenario} NAME_WE)
    seeds_test(regressions.${name} ${scenario} 1 ${regression_seeds} sim)
endforeach()

add_test(NAME scenarios.no_room_on_the_compactor
    COMMAND ${passes_and_prints} "warning +A merge failed because the volume of compactor-1 has no room"
        $<TARGET_FILE:replisim> run ${CMAKE_CURRENT_SOURCE_DIR}/quiet/no_room_on_the_compactor.lua --seed 1)
set_tests_properties(scenarios.no_room_on_the_compactor PROPERTIES LABELS sim)

add_test(NAME scenarios.adopted_config
    COMMAND ${passes_and_prints} "warning +The nodes that arc adopts keep their own replication_pull_workers"
        $<TARGET_FILE:replisim> run ${CMAKE_CURRENT_SOURCE_DIR}/quiet/adopted_config.lua)
set_tests_properties(scenarios.adopted_config PROPERTIES LABELS sim)

add_test(NAME scenarios.many_voters COMMAND replisim run ${CMAKE_CURRENT_SOURCE_DIR}/quiet/many_voters.lua --seed 1)
set_tests_properties(scenarios.many_voters PROPERTIES LABELS sim)

# Making room must not wait for ever for a second copy.
foreach(setting peers=1 down=true)
    string(REGEX REPLACE "=.*" "" name ${setting})
    add_test(NAME scenarios.compaction.no_room_on_any_node.${name} COMMAND replisim run
        ${CMAKE_SOURCE_DIR}/scenarios/compaction/no_room_on_any_node.lua --set ${setting} --seed 1)
    set_tests_properties(scenarios.compaction.no_room_on_any_node.${name} PROPERTIES LABELS sim)
endforeach()

# Only a few seeds make the leader change between the departures of two voters.
seeds_test(scenarios.rotation.stop_together.forty_seeds scenarios/rotation/stop_together.lua 3 40 slow)

# These scenarios must wait for the state that they test. With these parameters, they would otherwise miss it often.
add_test(NAME scenarios.consensus.doubled_and_reordered.long_flush COMMAND replisim run
    ${CMAKE_SOURCE_DIR}/scenarios/consensus/doubled_and_reordered.lua --set files=300)
add_test(NAME scenarios.incidents.power_cut_leaves_a_name.one_cut COMMAND replisim sweep
    ${CMAKE_SOURCE_DIR}/scenarios/incidents/power_cut_leaves_a_name.lua --set cuts=1 --seeds 1..10 --jobs 1)
set_tests_properties(scenarios.consensus.doubled_and_reordered.long_flush
    scenarios.incidents.power_cut_leaves_a_name.one_cut PROPERTIES LABELS sim)

# Check what the scenarios claim about Arc's releases. Under sanitizers, sim.releases covers them instead.
add_test(NAME scenarios.matrix COMMAND replisim matrix scenarios --jobs 2
    WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
# This test is long, so it must not be the last to start.
set_tests_properties(scenarios.matrix PROPERTIES LABELS slow COST 100)

# The header of a Kubernetes scenario states the expected verdict of each release.
foreach(scenario IN LISTS found)
    if(scenario MATCHES "^scenarios/kubernetes/(.*)\\.lua$")
        set(name scenarios.kubernetes.${CMAKE_MATCH_1}.verdicts)
        add_test(NAME ${name}
            COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/verdicts.sh $<TARGET_FILE:replisim> 1 20 all ${scenario}
            WORKING_DIRECTORY ${CMAKE_SOURCE_DIR})
        set_tests_properties(${name} PROPERTIES LABELS long)
    endif()
endforeach()
add_test(NAME scenarios.verdicts
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_verdicts.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(scenarios.verdicts PROPERTIES LABELS sim)

add_test(NAME scenarios.arc_model
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_arc_model.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(scenarios.arc_model PROPERTIES LABELS sim)

add_test(NAME scenarios.arc_tests
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_arc_tests.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(scenarios.arc_tests PROPERTIES LABELS sim)

add_test(NAME scenarios.models
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_models.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(scenarios.models PROPERTIES LABELS sim)

add_test(NAME scenarios.alike
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_alike.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(scenarios.alike PROPERTIES LABELS sim)

add_test(NAME scenarios.defects
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_defects.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(scenarios.defects PROPERTIES LABELS sim)

add_test(NAME scenarios.seeds
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_seeds.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(scenarios.seeds PROPERTIES LABELS sim)

add_test(NAME scenarios.copy_of_the_only_voter
    COMMAND replisim sweep ${CMAKE_SOURCE_DIR}/scenarios/consensus/copy_of_a_volume.lua --set voters=1 --seeds 1..12 --jobs 1)
set_tests_properties(scenarios.copy_of_the_only_voter PROPERTIES LABELS sim)

add_test(NAME scenarios.data_folder
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_data_folder.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(scenarios.data_folder PROPERTIES LABELS sim)

# docs/reference/scenarios.md is generated.
add_test(NAME docs.scenarios
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_index.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(docs.scenarios PROPERTIES LABELS sim)

add_test(NAME scenarios.parquet
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_parquet.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(scenarios.parquet PROPERTIES LABELS sim)

replisim_assign_shares()
