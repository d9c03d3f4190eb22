# replisim_add_accuracy(NAME SCRIPT [ARGUMENT...]) adds the test accuracy.NAME, which compares a shortcut with the exact
# simulation by the rule in accuracy.py.
function(replisim_add_accuracy name script)
    add_test(NAME accuracy.${name}
        COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} $<TARGET_FILE:replisim> ${ARGN})
    set_tests_properties(accuracy.${name} PROPERTIES LABELS long TIMEOUT 1800 PROCESSORS 2)
endfunction()

replisim_add_accuracy(pieces pieces.py ${CMAKE_SOURCE_DIR}/tests/sim/stories/large_files.lua)
replisim_add_accuracy(random_pieces random_pieces.py 1 3)
replisim_add_accuracy(unchanged unchanged.py)
replisim_add_accuracy(check_events check_shortcuts.py events)
replisim_add_accuracy(check_rates check_shortcuts.py rates)
replisim_add_accuracy(check_screen check_shortcuts.py screen)
replisim_add_accuracy(check_less_data check_shortcuts.py less_data)

add_test(NAME rules.accuracy COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_accuracy.py)
set_tests_properties(rules.accuracy PROPERTIES LABELS "unit;source")
