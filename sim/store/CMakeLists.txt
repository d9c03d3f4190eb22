target_sources(replisim_sim PRIVATE
    body.c
    content.c
    hasher.c
    joined.c
    lazy.c
    store.c
    store_fault.c
    store_file.c
    store_image.c
    store_index.c
    store_names.c
    store_port.c
    store_table.c)
