set(lint ${CMAKE_CURRENT_SOURCE_DIR}/lint.sh)
foreach(what list c shell python lua)
    add_test(NAME lint.${what} COMMAND sh ${lint} ${what} ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR})
    set_tests_properties(lint.${what} PROPERTIES LABELS slow SKIP_RETURN_CODE 77 TIMEOUT 600)
endforeach()
add_test(NAME lint.fires COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_lint.sh ${lint})
set_tests_properties(lint.fires PROPERTIES LABELS slow SKIP_RETURN_CODE 77 TIMEOUT 600)

set(node_parts ${CMAKE_CURRENT_SOURCE_DIR}/node_parts.sh)
add_test(NAME rules.node_parts COMMAND sh ${node_parts} ${CMAKE_SOURCE_DIR})
add_test(NAME rules.node_parts_fires
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_node_parts.sh ${node_parts} ${CMAKE_SOURCE_DIR})
set_tests_properties(rules.node_parts rules.node_parts_fires PROPERTIES LABELS unit TIMEOUT 60)
