# Each fuzz target is one pure file. With REPLISIM_FUZZ it links to libFuzzer. Otherwise replay_main.c feeds it the
# files of its corpus, which ctest does in every build.
set(fuzz_targets api auth cluster command config fetch_client fetch_server forward frame http json message path
    raft_message snapshot)
add_custom_target(fuzz_targets)

function(replisim_link_fuzzer target)
    # Coverage feedback comes only from the libraries, and from the grammars of the targets that run a whole cluster.
    if(target MATCHES "^(api|cluster|empty)$")
        target_compile_options(fuzz_${target} PRIVATE ${replisim_guide_options})
    endif()
    set(quarantine_mb 4)
    if(target MATCHES "^(empty|frame|path)$")
        set(quarantine_mb 1)
    endif()
    set(entropic 1)
    # This schedule searches a list for each feature of an execution, and these targets have thousands.
    if(target MATCHES "^(api|cluster|command|forward)$")
        set(entropic 0)
    endif()
    target_sources(fuzz_${target} PRIVATE engine.c thread_start.c)
    target_compile_definitions(fuzz_${target} PRIVATE
        FUZZ_QUARANTINE_MB="${quarantine_mb}" FUZZ_ENTROPIC="${entropic}")
    target_compile_options(fuzz_${target} PRIVATE ${replisim_path_options})
    # Position-dependent programs are smaller, and the kernel never maps them where the sanitizer needs its heap.
    target_link_options(fuzz_${target} PRIVATE -fsanitize=fuzzer -no-pie -Wl,--wrap=pthread_getattr_np)
    # On a host with a newer GCC, the shared versions come from no Debian package, so packages could not depend on them.
    target_link_options(fuzz_${target} PRIVATE -static-libstdc++ -static-libgcc)
endfunction()

if(REPLISIM_FUZZ)
    add_executable(fuzz_empty empty.c)
    target_link_libraries(fuzz_empty PRIVATE replisim_protocol)
    replisim_link_fuzzer(empty)
else()
    add_library(fuzz_replay_main OBJECT replay_main.c)
    target_link_libraries(fuzz_replay_main PRIVATE replisim_protocol)
    # This library is never built. It gives the linter the compiler options of the files that only the fuzzers have.
    add_library(fuzz_only_sources OBJECT EXCLUDE_FROM_ALL empty.c engine.c thread_start.c)
    target_compile_definitions(fuzz_only_sources PRIVATE FUZZ_QUARANTINE_MB="1" FUZZ_ENTROPIC="1")
    target_link_libraries(fuzz_only_sources PRIVATE replisim_protocol)
endif()

foreach(target ${fuzz_targets})
    set(corpus ${CMAKE_CURRENT_SOURCE_DIR}/corpus/${target})
    add_executable(fuzz_${target} fuzz_${target}.c)
    target_link_libraries(fuzz_${target} PRIVATE
        replisim_protocol replisim_options PkgConfig::JANSSON PkgConfig::LIBCRYPTO)
    if(target STREQUAL cluster)
        target_link_libraries(fuzz_${target} PRIVATE replisim_sim)
    elseif(target STREQUAL http)
        target_link_libraries(fuzz_${target} PRIVATE replisim_uv)
    elseif(target STREQUAL raft_message)
        target_link_libraries(fuzz_${target} PRIVATE replisim_raft)
    elseif(target STREQUAL api)
        target_link_libraries(fuzz_${target} PRIVATE replisim_script)
    endif()
    if(REPLISIM_FUZZ)
        replisim_link_fuzzer(${target})
        add_test(NAME fuzz.${target} COMMAND fuzz_${target} -runs=0 ${corpus})
    else()
        target_sources(fuzz_${target} PRIVATE $<TARGET_OBJECTS:fuzz_replay_main>)
        target_compile_options(fuzz_${target} PRIVATE -O0) # Optimising takes longer than a replay.
        add_test(NAME fuzz.${target} COMMAND fuzz_${target} ${corpus})
    endif()
    add_dependencies(fuzz_targets fuzz_${target})
    set_tests_properties(fuzz.${target} PROPERTIES LABELS fuzz)
endforeach()

# A replay of one file prints the exchange, which shows that these seeds transfer more than 2^32 bytes.
add_test(NAME fuzz.large_client COMMAND fuzz_fetch_client ${CMAKE_CURRENT_SOURCE_DIR}/corpus/fetch_client/seed_large_body_4)
add_test(NAME fuzz.large_server COMMAND fuzz_fetch_server ${CMAKE_CURRENT_SOURCE_DIR}/corpus/fetch_server/seed_large_8GiB)
set_tests_properties(fuzz.large_client fuzz.large_server PROPERTIES LABELS fuzz
    PASS_REGULAR_EXPRESSION "finishes with (ok|served) .no error., and reports 858993[0-9][0-9][0-9][0-9] ")
