# Each _PART.lua holds the rules of one part, and is the test kubernetes.PART.
file(GLOB parts CONFIGURE_DEPENDS _*.lua)
foreach(part IN LISTS parts)
    string(REGEX REPLACE ".*/_(.*)\\.lua$" "\\1" name ${part})
    add_test(NAME kubernetes.${name}
        COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/rules.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR} ${name})
    set_tests_properties(kubernetes.${name} PROPERTIES LABELS sim)
endforeach()

add_test(NAME kubernetes.service
    COMMAND sh ${CMAKE_CURRENT_SOURCE_DIR}/service.sh $<TARGET_FILE:replisim> ${CMAKE_SOURCE_DIR})
set_tests_properties(kubernetes.service PROPERTIES LABELS sim)

function(random_test name seeds label)
    add_test(NAME ${name} COMMAND replisim sweep ${CMAKE_CURRENT_SOURCE_DIR}/random.lua --seeds ${seeds} --quiet)
    set_tests_properties(${name} PROPERTIES LABELS ${label})
endfunction()
random_test(kubernetes.random 1..20 sim)
random_test(kubernetes.random.many_seeds 21..1000 long)

add_test(NAME kubernetes.real
    COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/real/differential.py $<TARGET_FILE:replisim>)
set_tests_properties(kubernetes.real PROPERTIES LABELS long SKIP_RETURN_CODE 77 TIMEOUT 3000)

replisim_assign_shares()
