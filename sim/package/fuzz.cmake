# The fuzz targets, for those who have neither clang nor a checkout. They need another compiler and other flags than
# the program, so the preset `fuzz` builds them. libFuzzer and the sanitizers are linked in.
set(fuzz_source ${CMAKE_SOURCE_DIR}/tests/fuzz)
set(fuzz_build ${CMAKE_SOURCE_DIR}/build/fuzz/tests/fuzz)
file(GLOB names CONFIGURE_DEPENDS RELATIVE ${fuzz_source} ${fuzz_source}/fuzz_*.c)
list(TRANSFORM names REPLACE "\\.c$" "")
foreach(name IN LISTS names)
    # The names of functions stay, for the stack of a finding.
    list(APPEND fuzz_strips COMMAND ${CMAKE_STRIP} --strip-debug -o ${name} ${fuzz_build}/${name})
    list(APPEND fuzz_programs ${CMAKE_CURRENT_BINARY_DIR}/${name})
endforeach()
add_custom_target(replisim_fuzz_programs ALL
    COMMAND ${CMAKE_COMMAND} -S ${CMAKE_SOURCE_DIR} --preset fuzz
    COMMAND ${CMAKE_COMMAND} --build ${CMAKE_SOURCE_DIR}/build/fuzz --target fuzz_targets
    ${fuzz_strips} USES_TERMINAL VERBATIM)
install(PROGRAMS ${fuzz_programs} DESTINATION ${REPLISIM_HELPERS})

install(DIRECTORY ${fuzz_source}/corpus DESTINATION ${REPLISIM_DATA}/tests/fuzz)
file(GLOB dictionaries CONFIGURE_DEPENDS ${fuzz_source}/*.dict)
install(FILES ${dictionaries} DESTINATION ${REPLISIM_DATA}/tests/fuzz)

# The targets have much in common, which only xz looks back far enough to see.
set(CPACK_DEBIAN_COMPRESSION_TYPE xz)
