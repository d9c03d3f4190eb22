add_test(NAME limits.lose_data
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_limits.py $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
add_test(NAME limits.rare COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_rare.py $<TARGET_FILE:replisim>)
set_tests_properties(limits.lose_data limits.rare PROPERTIES LABELS sim)

replisim_assign_shares()
