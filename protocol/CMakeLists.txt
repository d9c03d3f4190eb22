replisim_room(replisim_protocol
    DEPENDS PkgConfig::LIBCRYPTO
    SOURCES config.c config_arc.c config_file.c observe.c release.c release_version.c role.c)

replisim_room(replisim_raft
    DEPENDS replisim_protocol PkgConfig::RAFT
    SOURCES
        raft/bridge.c
        raft/bridge_damage.c
        raft/bridge_force.c
        raft/bridge_fsm.c
        raft/bridge_hold.c
        raft/bridge_params.c
        raft/bridge_propose.c
        raft/bridge_setback.c
        raft/bridge_view.c
        raft/contacts.c
        raft/libraft_guards.c
        raft/message.c
        raft/message_guard.c
        raft/read_index.c
        raft/routes.c
        raft/stored_log.c
        raft/voters.c
        raft/voters_by_join.c
        raft/voters_leave.c
        raft/voters_policy.c
        raft/voters_transfer.c)

# Each folder lists its own sources.
file(GLOB folders CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(list IN LISTS folders)
    get_filename_component(folder ${list} DIRECTORY)
    add_subdirectory(${folder})
endforeach()
