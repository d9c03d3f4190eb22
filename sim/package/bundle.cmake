# cpack runs this on the staged files of each kind of package.
if(CPACK_GENERATOR STREQUAL TGZ)
    execute_process(COMMAND sh ${CMAKE_CURRENT_LIST_DIR}/bundle.sh ${CPACK_TEMPORARY_DIRECTORY}
        COMMAND_ERROR_IS_FATAL ANY)
endif()
