add_test(NAME limits.lose_data
    COMMAND python3 ${CMAKE_CURRENT_SOURCE_DIR}/test_limits.py $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(limits.lose_data PROPERTIES LABELS sim TIMEOUT 120)

replisim_assign_shares()
