# cpack reads this for each kind of package. Which Debian packages have the libraries of the programs? CPack's own
# search looks into every file that is packaged.
if(CPACK_GENERATOR STREQUAL DEB)
    set(folder ${CPACK_PACKAGE_DIRECTORY}/_CPack_Packages/depends)
    file(WRITE ${folder}/debian/control "Source: replisim\n\nPackage: replisim\nArchitecture: any\n")
    execute_process(COMMAND dpkg-shlibdeps -O ${CPACK_REPLISIM_PROGRAMS} WORKING_DIRECTORY ${folder}
        OUTPUT_VARIABLE depends OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
    string(REPLACE "shlibs:Depends=" "" CPACK_DEBIAN_PACKAGE_DEPENDS "${depends}")
endif()
