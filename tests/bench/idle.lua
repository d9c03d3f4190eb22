-- Five nodes have nothing to do. Without `seconds`, a run consists of the set-up and the final checks.
return {
  name = "bench-idle",
  about = "Five nodes have nothing to do; timed by bench_idle and bench_sweep.",
  params = { seconds = 0 },
  cluster = { writers = 2, readers = 3 },
  closing = "short",

  run = function(c) c:sleep(c.params.seconds) end,
}
