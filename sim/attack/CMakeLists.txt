target_sources(replisim_sim PRIVATE attacker.c flood.c request.c request_command.c request_fetch.c)
