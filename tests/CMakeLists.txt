# Some tests link the objects of the program with their own, and so need its libraries.
get_target_property(replisim_libraries replisim LINK_LIBRARIES)

# The time limit of a test, in seconds. It only guards against hangs, so set TIMEOUT only if a test needs longer.
file(WRITE ${CMAKE_BINARY_DIR}/CTestConfiguration.ini "TimeOut: 900\n")

add_library(replisim_testlib INTERFACE)
target_include_directories(replisim_testlib INTERFACE ${CMAKE_SOURCE_DIR})
target_include_directories(replisim_testlib SYSTEM INTERFACE ${CMAKE_SOURCE_DIR}/tests/lib/quick) # for its check.h
target_link_libraries(replisim_testlib INTERFACE PkgConfig::CHECK PkgConfig::JANSSON replisim_options)
if(REPLISIM_SANITIZE)
    target_compile_definitions(replisim_testlib INTERFACE IS_SANITIZED)
endif()

add_library(replisim_test_main STATIC lib/test_main.c)
target_link_libraries(replisim_test_main PUBLIC replisim_testlib)

# `run.sh --sanitize-share N` builds the target share-N, and runs the tests labelled unit, fuzz, input or share-N.
add_custom_target(every_share)
add_dependencies(every_share fuzz_targets)
foreach(share RANGE 7)
    add_custom_target(share-${share})
    add_dependencies(share-${share} every_share)
endforeach()

# This target builds only what the quick tests need.
add_custom_target(quick)
add_dependencies(quick replisim replisim_planted fuzz_targets)

# replisim_test_code(target library...) sets the options of a test's own code.
function(replisim_test_code target)
    target_link_libraries(${target} PRIVATE ${ARGN} replisim_test_main)
    target_compile_definitions(${target} PRIVATE REPLISIM_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
    # Optimising a test's own code takes longer than it saves. The libraries under test stay optimised.
    target_compile_options(${target} PRIVATE -O0)
endfunction()

# replisim_add_test(folder.module SOURCES file helper... LINK target... LABELS label...)
# A helper is compiled once, however many tests name it.
function(replisim_add_test name)
    cmake_parse_arguments(T "" "" "SOURCES;LINK;LABELS" ${ARGN})
    string(REPLACE "." "_" target test_${name})
    list(POP_FRONT T_SOURCES source)
    add_executable(${target} ${source})
    replisim_test_code(${target} ${T_LINK})
    foreach(helper IN LISTS T_SOURCES)
        file(RELATIVE_PATH path ${CMAKE_SOURCE_DIR}/tests ${CMAKE_CURRENT_SOURCE_DIR}/${helper})
        string(MAKE_C_IDENTIFIER test_helper_${path} object)
        if(NOT TARGET ${object})
            add_library(${object} OBJECT ${helper})
            replisim_test_code(${object} ${T_LINK})
        endif()
        target_sources(${target} PRIVATE $<TARGET_OBJECTS:${object}>)
    endforeach()
    add_test(NAME ${name} COMMAND ${target})
    if(NOT T_LABELS)
        set(T_LABELS unit)
    endif()
    if(NOT T_LABELS MATCHES "slow|heavy|long")
        add_dependencies(quick ${target})
    endif()
    if(T_LABELS MATCHES "unit|input")
        add_dependencies(every_share ${target})
    endif()
    set_tests_properties(${name} PROPERTIES LABELS "${T_LABELS}" SKIP_RETURN_CODE 77)
endfunction()

# Call this last in a folder that has tests labelled `sim`. Each quick one gets a share by the hash of its name.
function(replisim_assign_shares)
    get_directory_property(tests TESTS)
    get_directory_property(programs BUILDSYSTEM_TARGETS)
    list(FILTER programs EXCLUDE REGEX "^test_") # The others are variants of replisim, which any test may run.
    add_dependencies(every_share replisim ${programs})
    foreach(test IN LISTS tests)
        get_test_property(${test} LABELS labels)
        if(labels STREQUAL "sim")
            string(MD5 hash ${test})
            string(SUBSTRING ${hash} 0 1 digit)
            math(EXPR share "0x${digit} % 8")
            set_property(TEST ${test} APPEND PROPERTY LABELS share-${share})
            string(REPLACE "." "_" program test_${test})
            if(TARGET ${program})
                add_dependencies(share-${share} ${program})
            endif()
        endif()
    endforeach()
endfunction()

set(passes_and_prints sh ${CMAKE_CURRENT_SOURCE_DIR}/lib/passes_and_prints.sh)

foreach(part protocol uv fault sim reports cli bench accuracy layering rules mutants scenarios limits kubernetes
        sweep determinism)
    add_subdirectory(${part})
endforeach()
