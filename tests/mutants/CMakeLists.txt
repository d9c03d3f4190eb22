add_test(NAME rules.mutants COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/check.sh ${CMAKE_SOURCE_DIR})
add_test(NAME rules.mutants_fires
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_check.sh ${CMAKE_CURRENT_SOURCE_DIR}/check.sh)
set_tests_properties(rules.mutants rules.mutants_fires PROPERTIES LABELS unit
    SKIP_RETURN_CODE 77)

add_test(NAME mutants.measures COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/test_measures.py)
set_tests_properties(mutants.measures PROPERTIES LABELS source)

# The bench plants defects in the build of the preset `check`.
if(CMAKE_BINARY_DIR STREQUAL "${CMAKE_SOURCE_DIR}/build/check")
    set(bench sh ${CMAKE_CURRENT_SOURCE_DIR}/run.sh --no-build)
    add_test(NAME mutants.bench COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_run.sh ${CMAKE_SOURCE_DIR})
    add_test(NAME mutants.canary COMMAND ${bench} --canary)
    set_tests_properties(mutants.bench PROPERTIES LABELS slow)
    set_tests_properties(mutants.canary PROPERTIES LABELS slow)
    add_test(NAME mutants.named COMMAND ${bench} --jobs 2 --named=scenario,unit,sweep,conform,listen,fuzz)
    # This test builds the program of the preset `asan`, unless that is up to date.
    add_test(NAME mutants.named_sanitized COMMAND ${bench} --jobs 2 --named=sanitized)
    add_test(NAME mutants.each_step COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_each_step.sh ${CMAKE_SOURCE_DIR})
    add_test(NAME mutants.shrink COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/shrink.sh ${CMAKE_SOURCE_DIR})
    file(GLOB fetch_patches CONFIGURE_DEPENDS fetch/*.patch)
    add_test(NAME mutants.fuzz_protocol
        COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/bench/fuzz_protocol.py ${fetch_patches})
    set_tests_properties(mutants.named mutants.named_sanitized mutants.each_step mutants.fuzz_protocol
        PROPERTIES LABELS long TIMEOUT 1800)
    add_test(NAME mutants.mechanical
        COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/bench/mechanical.py 1 --count 24 --budget 5)
    set_tests_properties(mutants.mechanical PROPERTIES LABELS long TIMEOUT 1800 PROCESSORS 2)
    set_tests_properties(mutants.shrink PROPERTIES LABELS long TIMEOUT 3600)
    set_tests_properties(mutants.named mutants.named_sanitized mutants.fuzz_protocol PROPERTIES PROCESSORS 2)
endif()

# Without a defect, no item fails, and the script reports an item that was expected to fail.
foreach(kind conform listen)
    set(check sh ${CMAKE_CURRENT_SOURCE_DIR}/${kind}.sh $<TARGET_FILE:replisim> $<TARGET_FILE:replisim>)
    add_test(NAME mutants.${kind}_none COMMAND ${check})
    add_test(NAME mutants.${kind}_not_found COMMAND ${check} json-syntax)
    set_tests_properties(mutants.${kind}_none mutants.${kind}_not_found PROPERTIES LABELS long)
    set_tests_properties(mutants.${kind}_not_found PROPERTIES
        PASS_REGULAR_EXPRESSION "FAILED: these items fail: ")
endforeach()
