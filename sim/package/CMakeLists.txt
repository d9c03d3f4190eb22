# `cmake --workflow --preset package` makes a .deb and a tarball in build/package. The .deb needs the Debian release that
# built it, or a later one. The tarball contains its libraries (bundle.sh).

set(CPACK_PACKAGE_CONTACT "The replisim maintainers <maintainers@replisim.example>")

# Debian requires both files, compressed. The changelog only names the version; the commits list the changes.
string(TIMESTAMP date "%a, %d %b %Y %H:%M:%S +0000" UTC)
configure_file(changelog.in changelog @ONLY)
foreach(file ${CMAKE_SOURCE_DIR}/docs/replisim.1 ${CMAKE_CURRENT_BINARY_DIR}/changelog)
    get_filename_component(name ${file} NAME)
    add_custom_command(OUTPUT ${name}.gz DEPENDS ${file} COMMAND gzip -9nc ${file} > ${name}.gz VERBATIM)
endforeach()
add_custom_target(replisim_compressed ALL DEPENDS replisim.1.gz changelog.gz)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/replisim.1.gz DESTINATION ${CMAKE_INSTALL_MANDIR}/man1)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/changelog.gz copyright DESTINATION ${CMAKE_INSTALL_DOCDIR})
include(notices.cmake)

# Install the manual and the files that it links to.
install(DIRECTORY ${CMAKE_SOURCE_DIR}/docs/ DESTINATION ${CMAKE_INSTALL_DOCDIR} PATTERN replisim.1 EXCLUDE
    PATTERN *.md EXCLUDE)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/tests/limits DESTINATION ${CMAKE_INSTALL_DOCDIR} FILES_MATCHING PATTERN *.lua
    PATTERN README.md)
# The README, the contents of docs/ and tests/limits share one folder, so the links to docs/ and tests/ change.
file(GLOB pages RELATIVE ${CMAKE_SOURCE_DIR} CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/docs/*/*.md)
foreach(page README.md ${pages})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/${page})
    file(READ ${CMAKE_SOURCE_DIR}/${page} text)
    string(REPLACE "](docs/" "](" text "${text}")
    string(REPLACE "](../../tests/" "](../" text "${text}")
    string(REPLACE "](../../README.md" "](../README.md" text "${text}")
    string(REPLACE "](LICENSE)" "](copyright)" text "${text}")
    file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/${page} "${text}")
    get_filename_component(folder ${page} DIRECTORY)
    string(REPLACE "docs/" "" folder "${folder}")
    install(FILES ${CMAKE_CURRENT_BINARY_DIR}/${page} DESTINATION ${CMAKE_INSTALL_DOCDIR}/${folder})
endforeach()

if(REPLISIM_FUZZ_INSTALL)
    include(fuzz.cmake)
endif()

set(CPACK_GENERATOR DEB TGZ)
set(CPACK_SYSTEM_NAME linux-${CMAKE_SYSTEM_PROCESSOR})
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
    OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SECTION devel)
set(CPACK_REPLISIM_PROGRAMS ${CMAKE_BINARY_DIR}/sim/cli/replisim ${fuzz_programs})
set(CPACK_PROJECT_CONFIG_FILE ${CMAKE_CURRENT_SOURCE_DIR}/depends.cmake)
set(CPACK_PRE_BUILD_SCRIPTS ${CMAKE_CURRENT_SOURCE_DIR}/bundle.cmake)
# gnuplot draws the plots of a report. Without it, the report has none and says so.
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "gnuplot-nox | gnuplot, binutils | llvm")
set(CPACK_DEBIAN_PACKAGE_DESCRIPTION
"replisim runs clusters of nodes that replicate files from one another, in one
process and on virtual time, and plays incidents against them that are written
in Lua: lost disks, partitions, restarts, hostile peers. It reports which
properties broke, where, and how long readers were behind. A seed repeats its
run exactly.")
include(CPack)
