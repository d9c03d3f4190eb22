set(layering ${CMAKE_CURRENT_SOURCE_DIR}/layering.sh)
add_test(NAME layering.arrows COMMAND sh ${layering} arrows ${CMAKE_SOURCE_DIR})
add_test(NAME layering.calls COMMAND sh ${layering} calls ${CMAKE_SOURCE_DIR} ${CMAKE_BINARY_DIR})
# Sanitizers keep globals of their own in every object.
if(REPLISIM_SANITIZE OR CMAKE_C_FLAGS MATCHES "--coverage")
    add_test(NAME layering.symbols COMMAND sh ${layering} symbols ${CMAKE_BINARY_DIR})
else()
    add_test(NAME layering.symbols COMMAND sh ${layering} symbols ${CMAKE_BINARY_DIR} globals)
endif()
add_test(NAME layering.self_test
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/self_test.sh ${layering} ${CMAKE_C_COMPILER})
set_tests_properties(layering.calls layering.symbols PROPERTIES LABELS unit)
# These tests read only the sources, so one build is enough to run them.
set_tests_properties(layering.arrows layering.self_test PROPERTIES LABELS "unit;source")

# Check that the tests named in the docs exist, and that this check fails on an unknown name.
set(named ${CMAKE_CURRENT_SOURCE_DIR}/named_tests.sh)
add_test(NAME docs.named_tests
    COMMAND sh ${named} ${CMAKE_SOURCE_DIR} tests/reference-tests.md docs/reference/arc-models.md docs/internals/testing.md
        docs/internals/architecture.md docs/internals/behaviour.md docs/internals/wire.md docs/reference/measurements.md docs/internals/origin.md)
file(WRITE ${CMAKE_CURRENT_BINARY_DIR}/wrong.md "`test_frame: no_such_claim`\n")
add_test(NAME docs.named_tests_fires
    COMMAND sh ${named} ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_BINARY_DIR}/wrong.md)
set_tests_properties(docs.named_tests docs.named_tests_fires PROPERTIES LABELS "unit;source")
set_tests_properties(docs.named_tests_fires PROPERTIES WILL_FAIL TRUE)

# Check that the paths and functions named in the guides to the code exist, and that this check reports wrong names.
set(named_code ${CMAKE_CURRENT_SOURCE_DIR}/named_code.py)
add_test(NAME docs.named_code COMMAND python3 ${named_code} ${CMAKE_SOURCE_DIR} docs/internals/tour.md docs/internals/architecture.md)
add_test(NAME docs.named_code_fires COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/test_named_code.sh ${named_code})
set_tests_properties(docs.named_code docs.named_code_fires PROPERTIES LABELS "unit;source")
