target_sources(replisim_sim PRIVATE
    catalogue.c
    listen.c
    listen_ask.c
    listen_check.c
    listen_items.c
    listen_link.c
    listen_probe.c
    listen_serve.c
    membership.c
    outlook.c
    session.c)
