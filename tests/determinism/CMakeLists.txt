add_test(NAME determinism.compare
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_compare.sh ${CMAKE_CURRENT_SOURCE_DIR}/compare.sh)
set_tests_properties(determinism.compare PROPERTIES LABELS unit)

if(NOT TARGET replisim)
    return()
endif()
set(determinism sh ${CMAKE_CURRENT_SOURCE_DIR}/test_determinism.sh ${CMAKE_SOURCE_DIR})
add_test(NAME determinism.runs
    COMMAND ${determinism} ${CMAKE_CURRENT_BINARY_DIR}/runs $<TARGET_FILE:replisim>)
add_test(NAME determinism.builds
    COMMAND ${determinism} ${CMAKE_CURRENT_BINARY_DIR}/builds $<TARGET_FILE:replisim> every)
set_tests_properties(determinism.runs PROPERTIES LABELS slow)
set_tests_properties(determinism.builds PROPERTIES LABELS long TIMEOUT 1800 FIXTURES_REQUIRED package)
set_tests_properties(determinism.runs determinism.builds PROPERTIES SKIP_RETURN_CODE 77)
