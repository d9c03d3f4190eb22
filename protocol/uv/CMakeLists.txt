# The ports of a real process. libuv is linked in where its archive is there: Debian 13 has it under another name.
pkg_search_module(UV REQUIRED IMPORTED_TARGET libuv-static>=1.44 libuv>=1.44)
pkg_check_modules(LIBSSL REQUIRED IMPORTED_TARGET libssl>=3.0.3)
replisim_room(replisim_uv
    DEPENDS replisim_protocol replisim_raft PkgConfig::UV PkgConfig::LZ4 PkgConfig::LIBSSL
    SOURCES
        address.c
        clock.c
        consensus.c
        control.c
        control_auth.c
        control_flush.c
        disk.c
        disk_list.c
        host.c
        http.c
        lag.c
        log.c
        metrics.c
        milestones.c
        net.c
        net_dial.c
        net_socket.c
        net_stream.c
        raft_disk.c
        raft_folder.c
        raft_links.c
        raft_session.c
        raft_streams.c
        raft_transport.c
        random.c
        refusals.c
    request.c
        store.c
        store_names.c
        store_trip.c
        store_turns.c
        tls.c)
