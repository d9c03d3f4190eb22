# cpack runs this on the staged files of each kind of package.
if(CPACK_REPLISIM_WITHOUT_NOTICE)
    message(FATAL_ERROR "No Debian package has a licence notice for ${CPACK_REPLISIM_WITHOUT_NOTICE}. "
        "Link the system's libraries to make packages.")
endif()
if(CPACK_GENERATOR STREQUAL TGZ)
    execute_process(COMMAND sh ${CMAKE_CURRENT_LIST_DIR}/bundle.sh ${CPACK_TEMPORARY_DIRECTORY}
        COMMAND_ERROR_IS_FATAL ANY)
endif()
