# Profile-guided and link-time optimisation (REPLISIM_PROFILE_GUIDED). The build first makes an instrumented program in
# its subfolder "instrumented", and train.sh runs scenarios with it. Then it compiles the program with the recorded
# counts. A change to the program or to a scenario repeats the training, so the counts are never stale.

if(NOT CMAKE_C_COMPILER_ID STREQUAL GNU OR CMAKE_CROSSCOMPILING)
    message(WARNING "Profile-guided optimisation needs a native GCC (-DCMAKE_C_COMPILER=gcc). Building without it.")
    return()
endif()
if(REPLISIM_TESTS)
    message(FATAL_ERROR "REPLISIM_PROFILE_GUIDED builds only the program: add -DREPLISIM_TESTS=OFF")
endif()

# Counts fit only code that was compiled with the same options, so both builds get these.
target_compile_options(replisim_options INTERFACE -O3 --param=inline-unit-growth=80)
if(CMAKE_SYSTEM_PROCESSOR STREQUAL x86_64)
    # GCC clears and copies many structs with `rep stos` and `rep movs`, which are slower than libc's functions.
    target_compile_options(replisim_options INTERFACE -mstringop-strategy=libcall)
endif()

# This block configures the instrumented build. The variable names the folder of the optimised build.
if(DEFINED REPLISIM_INSTRUMENT_FOR)
    target_compile_options(replisim_options INTERFACE -fprofile-generate -g0)
    target_link_options(replisim_options INTERFACE -fprofile-generate)

    # Lua seeds its string hashes with time(), which would change the counts from build to build.
    set(fixed_time ${CMAKE_BINARY_DIR}/fixed_time.c)
    file(CONFIGURE OUTPUT ${fixed_time}
        CONTENT "#include <time.h>\ntime_t time(time_t *out) { return out ? *out = 0 : 0; }")
    cmake_language(DEFER CALL target_sources replisim PRIVATE ${fixed_time})

    file(GLOB_RECURSE scenarios CONFIGURE_DEPENDS scenarios/*.lua tests/bench/*.lua)
    set(train ${CMAKE_CURRENT_LIST_DIR}/train.sh)
    add_custom_command(OUTPUT trained.h DEPENDS replisim ${train} ${scenarios}
        COMMAND sh ${train} ${CMAKE_BINARY_DIR} ${REPLISIM_INSTRUMENT_FOR}
        COMMAND ${CMAKE_COMMAND} -E touch ${CMAKE_BINARY_DIR}/trained.h
        WORKING_DIRECTORY ${CMAKE_SOURCE_DIR} COMMENT "Training the instrumented program" USES_TERMINAL VERBATIM)
    add_custom_target(replisim_training DEPENDS trained.h)
    return()
endif()

string(TOUPPER "${CMAKE_BUILD_TYPE}" type)
set(instrumented ${CMAKE_BINARY_DIR}/instrumented)
foreach(name BUILD_TYPE C_COMPILER C_FLAGS C_FLAGS_${type} EXE_LINKER_FLAGS MAKE_PROGRAM)
    list(APPEND settings "-DCMAKE_${name}=${CMAKE_${name}}")
endforeach()
add_custom_target(replisim_profile BYPRODUCTS ${instrumented}/trained.h
    COMMAND ${CMAKE_COMMAND} -S ${CMAKE_SOURCE_DIR} -B ${instrumented} -G ${CMAKE_GENERATOR} --log-level=WARNING
        ${settings} -DREPLISIM_TESTS=OFF -DREPLISIM_INSTRUMENT_FOR=${CMAKE_BINARY_DIR}
    COMMAND ${CMAKE_COMMAND} --build ${instrumented} --target replisim_training
    COMMENT "Building the instrumented program" USES_TERMINAL VERBATIM)
add_dependencies(replisim_options replisim_profile)

set(CMAKE_INTERPROCEDURAL_OPTIMIZATION ON)
target_compile_options(replisim_options INTERFACE
    # This header is empty. Including it makes every object depend on the training.
    -include${instrumented}/trained.h
    # Code that the training does not reach, such as the real node, is still optimised for speed.
    -fprofile-use -fprofile-partial-training
    # If a file is edited during the build, its changed functions are compiled without counts.
    -Wno-error=coverage-mismatch)
# Code is generated while linking, so the linker needs the compiler's options too.
target_link_options(replisim_options INTERFACE -Wall -Wextra ${replisim_path_options})
