if(NOT TARGET replisim)
    return()
endif()
# Run a few rounds; `tests/sweep/torture.sh PROGRAM 200` runs many. The test is slow: a round is four sweeps or more.
add_test(NAME sweep.torture
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/torture.sh $<TARGET_FILE:replisim> 5)
set_tests_properties(sweep.torture PROPERTIES LABELS slow SKIP_RETURN_CODE 77)
