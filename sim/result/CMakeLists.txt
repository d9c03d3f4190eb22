target_sources(replisim_sim PRIVATE
    cut_off.c
    decision.c
    decision_lua.c
    expect.c
    failure_message.c
    limit.c
    novelty.c
    property.c
    reach.c
    reason.c
    result.c
    warning.c)
