target_sources(replisim_protocol PRIVATE alias.c folder_check.c peers.c role_watch.c)
