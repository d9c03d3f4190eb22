# Take the version from git. A source archive without git has only the version number.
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
configure_file(common/version.h.in common/version.h @ONLY)

file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.c)
add_executable(replisim ${sources})
target_include_directories(replisim PRIVATE ${CMAKE_BINARY_DIR})
target_compile_options(replisim PRIVATE ${replisim_path_options})
target_link_libraries(replisim PRIVATE replisim_script replisim_shrink replisim_sweep replisim_lag_reports replisim_reports
    replisim_search replisim_preflight replisim_node replisim_peer replisim_live replisim_import replisim_options
    PkgConfig::JANSSON)
install(TARGETS replisim RUNTIME DESTINATION bin)

# Install completions where each shell finds them. zsh uses different folders below /usr and below /usr/local.
install(FILES completion/replisim.bash DESTINATION ${CMAKE_INSTALL_DATADIR}/bash-completion/completions RENAME replisim)
install(FILES completion/replisim.fish DESTINATION ${CMAKE_INSTALL_DATADIR}/fish/vendor_completions.d)
foreach(folder vendor-completions site-functions)
    install(FILES completion/_replisim DESTINATION ${CMAKE_INSTALL_DATADIR}/zsh/${folder})
endforeach()

# Link the data into the build tree, at the same path relative to the program as in an installation. The link is
# relative, so that a checkout can be moved with its builds.
get_filename_component(data ${CMAKE_CURRENT_BINARY_DIR}/../${REPLISIM_DATA} ABSOLUTE)
get_filename_component(data_parent ${data} DIRECTORY)
file(MAKE_DIRECTORY ${data_parent})
file(REAL_PATH ${data_parent} data_parent)
file(REAL_PATH ${CMAKE_SOURCE_DIR} checkout)
file(RELATIVE_PATH checkout ${data_parent} ${checkout})
file(CREATE_LINK ${checkout} ${data} SYMBOLIC)
