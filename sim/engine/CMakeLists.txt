target_sources(replisim_sim PRIVATE
    alloc.c
    clock.c
    csv.c
    dense.c
    event_queue.c
    heap.c
    json_value.c
    paths.c
    printable.c
    rng.c
    text.c
    trace.c
    trace_chrome.c
    trace_line.c
    trace_read.c)
