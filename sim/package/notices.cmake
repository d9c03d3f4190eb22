# Installs the licence notice of each library that is linked statically, such as libuv and liblz4, from its Debian
# package. The file `copyright` covers libraft, which need not be installed. bundle.sh covers the shared libraries.
get_cmake_property(variables CACHE_VARIABLES)
list(FILTER variables INCLUDE REGEX "^pkgcfg_lib_")
list(FILTER variables EXCLUDE REGEX "^pkgcfg_lib_(RAFT|CHECK)_") # Only the tests link libcheck.
foreach(variable IN LISTS variables)
    set(library ${${variable}})
    if(NOT library MATCHES "[.]a$")
        continue()
    endif()
    execute_process(COMMAND dpkg-query -S ${library} OUTPUT_VARIABLE owner ERROR_QUIET)
    string(REGEX MATCH "^[^:]+" package "${owner}")
    if(package AND EXISTS /usr/share/doc/${package}/copyright)
        file(REAL_PATH /usr/share/doc/${package}/copyright notice)
        install(FILES ${notice} DESTINATION ${CMAKE_INSTALL_DOCDIR}/licenses RENAME ${package})
    else()
        message(STATUS "Add the licence of ${library} before you distribute this build")
    endif()
endforeach()
