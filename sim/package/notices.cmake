# Installs the licence notice of each library that is linked statically, such as libuv and liblz4, from its Debian
# package. The file `copyright` covers libraft, which need not be installed. bundle.sh covers the shared libraries.
get_cmake_property(variables CACHE_VARIABLES)
list(FILTER variables INCLUDE REGEX "^pkgcfg_lib_")
list(FILTER variables EXCLUDE REGEX "^pkgcfg_lib_(RAFT|CHECK)_") # Only the tests link libcheck.
foreach(variable IN LISTS variables)
    set(library ${${variable}})
    if(variable MATCHES "_:(.+)$") # CMake does not resolve "-l:FILE", which Debian 13 uses for libuv.
        unset(library)
        find_library(library ${CMAKE_MATCH_1} NO_CACHE)
    endif()
    if(library AND NOT library MATCHES "[.]a$")
        continue()
    endif()
    execute_process(COMMAND dpkg-query -S ${library} OUTPUT_VARIABLE owner ERROR_QUIET)
    string(REGEX MATCH "^[^:]+" package "${owner}")
    if(package AND EXISTS /usr/share/doc/${package}/copyright)
        file(REAL_PATH /usr/share/doc/${package}/copyright notice)
        install(FILES ${notice} DESTINATION ${CMAKE_INSTALL_DOCDIR}/licenses RENAME ${package})
    else()
        string(REGEX REPLACE "^pkgcfg_lib_[^_]+_" "-l" name ${variable})
        message(STATUS "Add the licence of ${name} before you distribute this build")
        list(APPEND CPACK_REPLISIM_WITHOUT_NOTICE ${name}) # bundle.cmake refuses to package it.
    endif()
endforeach()
