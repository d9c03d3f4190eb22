-- Many readers run an empty scenario. The only work is the setup, the final checks, and a heartbeat between each
-- pair of nodes every five seconds.
return {
  name = "bench-readers",
  about = "Many readers with nothing to do; timed by bench_nodes.",
  params = { readers = 200 },
  cluster = function(params)
    return { writers = 1, readers = params.readers }
  end,

  run = function() end,
}
