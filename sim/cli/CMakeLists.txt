# The version of the checkout; a source archive without git has the number alone.
execute_process(COMMAND git describe --tags --always --dirty
    WORKING_DIRECTORY ${CMAKE_SOURCE_DIR} OUTPUT_VARIABLE revision
    OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
execute_process(COMMAND git show --no-patch --format=%cI HEAD
    WORKING_DIRECTORY ${CMAKE_SOURCE_DIR} OUTPUT_VARIABLE committed
    OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(EXISTS ${CMAKE_SOURCE_DIR}/.git/logs/HEAD)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS
        ${CMAKE_SOURCE_DIR}/.git/logs/HEAD)
endif()
configure_file(version.h.in version.h @ONLY)

add_executable(replisim
    atomic_file.c
    calibrate/cmd_calibrate.c
    calibrate/disk.c
    calibrate/line.c
    calibrate/node.c
    calibrate/samples.c
    cmd_conform.c
    cmd_describe.c
    cmd_diff.c
    cmd_explain.c
    cmd_fuzz.c
    cmd_list.c
    cmd_matrix.c
    cmd_merge.c
    cmd_node.c
    cmd_report.c
    cmd_run.c
    cmd_shrink.c
    cmd_status.c
    cmd_sweep.c
    completion/complete.c
    conform_listen.c
    conform_peer.c
    conform_report.c
    control/cmd_delete.c
    control/cmd_flush.c
    control/signed.c
    control_client.c
    data.c
    decision_file.c
    describe_codes.c
    describe_config.c
    describe_converges.c
    describe_docs.c
    first_difference.c
    import/cmd_import_k8s.c
    import/directory.c
    interrupt.c
    main.c
    matrix_release.c
    node_drill.c
    node_trace.c
    options.c
    run_progress.c
    real_config.c
    report_again.c
    scenario_index.c
    scenarios.c
    sets.c
    shrink_common.c
    summary.c
    summary_lag.c
    sweep_lag.c
    sweep_view.c)
target_include_directories(replisim PRIVATE ${CMAKE_BINARY_DIR})
target_compile_options(replisim PRIVATE ${replisim_path_options})
target_link_libraries(replisim PRIVATE replisim_script replisim_shrink replisim_sweep replisim_many replisim_reports
    replisim_import replisim_uv replisim_options PkgConfig::JANSSON)
install(TARGETS replisim RUNTIME DESTINATION bin)

# Where each shell looks for completions by itself: zsh in the one folder below /usr, in the other below /usr/local.
install(FILES completion/replisim.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME replisim)
install(FILES completion/replisim.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
foreach(folder vendor-completions site-functions)
    install(FILES completion/_replisim DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/${folder})
endforeach()

# From the program's place in the build, this is where an installed one has its data.
# The link is relative, so that a checkout can be moved with its builds.
get_filename_component(data ${CMAKE_CURRENT_BINARY_DIR}/../${REPLISIM_DATA} ABSOLUTE)
get_filename_component(data_parent ${data} DIRECTORY)
file(MAKE_DIRECTORY ${data_parent})
file(REAL_PATH ${data_parent} data_parent)
file(REAL_PATH ${CMAKE_SOURCE_DIR} checkout)
file(RELATIVE_PATH checkout ${data_parent} ${checkout})
file(CREATE_LINK ${checkout} ${data} SYMBOLIC)
