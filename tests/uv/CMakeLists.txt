# These tests run whole processes. This one has a few rounds; `tests/uv/kill_rounds.sh PROGRAM 100` runs many.
add_test(NAME uv.kill_rounds
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/kill_rounds.sh $<TARGET_FILE:replisim> 4 80)
add_test(NAME uv.node_faults
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/node_faults.sh $<TARGET_FILE:replisim>)
add_test(NAME uv.secret_change
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/secret_change.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR})
set_tests_properties(uv.secret_change PROPERTIES LABELS "sim;slow")
add_test(NAME uv.handover
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/handover.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR})
set_tests_properties(uv.handover PROPERTIES LABELS "sim;slow")
add_test(NAME uv.shared_name
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/shared_name.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR})
set_tests_properties(uv.shared_name PROPERTIES LABELS "sim;slow")
add_test(NAME uv.signed_requests
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/signed_requests.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR})
set_tests_properties(uv.signed_requests PROPERTIES LABELS "sim;slow")
foreach(name data_folder full_volume upgrade)
    add_test(NAME uv.${name}
        COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR})
    set_tests_properties(uv.${name} PROPERTIES LABELS "sim;slow" SKIP_RETURN_CODE 77)
endforeach()
add_executable(replisim_held_hash held_hash.c $<TARGET_OBJECTS:replisim>)
target_link_libraries(replisim_held_hash PRIVATE ${replisim_libraries})
target_link_options(replisim_held_hash PRIVATE -Wl,--wrap=rp_sha256_update)
add_test(NAME uv.hashing COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/hashing.sh $<TARGET_FILE:replisim> ${PROJECT_SOURCE_DIR}
    $<TARGET_FILE:replisim_held_hash>)
set_tests_properties(uv.hashing PROPERTIES LABELS "sim;slow")
add_test(NAME uv.network_faults
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/network_faults.sh $<TARGET_FILE:replisim>)
set_tests_properties(uv.kill_rounds PROPERTIES LABELS "sim;slow")
# These tests wait in real time, and for long if something fails.
set_tests_properties(uv.node_faults PROPERTIES LABELS long)
set_tests_properties(uv.network_faults PROPERTIES LABELS long SKIP_RETURN_CODE 77)
