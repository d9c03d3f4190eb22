replisim_add_test(reports.report SOURCES test_report.c LINK replisim_reports LABELS unit)
replisim_add_test(reports.spacetime SOURCES test_spacetime.c LINK replisim_reports LABELS unit)
replisim_add_test(reports.check_views SOURCES test_check_views.c LINK replisim_lua LABELS unit)
add_test(NAME reports.browser COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_browser.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(reports.browser PROPERTIES LABELS slow SKIP_RETURN_CODE 77)
replisim_add_test(reports.many
    SOURCES test_many.c ../sim/tools/search/sweep_files.c ../sim/tools/search/sweep_runs.c
    LINK replisim_lag_reports replisim_sweep PkgConfig::SQLITE3 LABELS sim)
replisim_add_test(reports.timeline SOURCES test_timeline.c LINK replisim_lua LABELS unit)
add_test(NAME reports.interaction COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_interaction.py $<TARGET_FILE:replisim>)
set_tests_properties(reports.interaction PROPERTIES LABELS slow SKIP_RETURN_CODE 77)
add_test(NAME reports.pages COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_pages.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(reports.pages PROPERTIES LABELS sim SKIP_RETURN_CODE 77)
replisim_assign_shares()
