-- Many readers and a story that does nothing: set-up and closing, with a heartbeat between each two nodes every five
-- seconds, are all the work.
return {
  name = "bench-readers",
  about = "Many readers with nothing to do; timed by bench_nodes.",
  params = { readers = 200 },
  cluster = function(params)
    return { writers = 1, readers = params.readers }
  end,

  run = function() end,
}
