target_sources(replisim_protocol PRIVATE
    auth.c
    auth_message.c
    base64.c
    frame.c
    hasher.c
    json_read.c
    json_scan.c
    json_time.c
    json_write.c
    message.c
    message_table.c
    nonce_cache.c
    path.c
    path_stored.c
    probe.c
    sha256.c)
