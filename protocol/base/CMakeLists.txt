target_sources(replisim_protocol PRIVATE buffer.c calendar.c chunk.c cron.c digest.c digits.c error.c handles.c multimap.c nearest.c panic.c quantity.c table.c toml.c)
