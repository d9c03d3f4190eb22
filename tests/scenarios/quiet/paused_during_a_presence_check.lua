-- A writer is paused, for at least the time-out of a store call, while it checks whether it has its own file. The disk
-- has answered meanwhile, so the writer must not download the file.
return {
  name = "paused-during-a-presence-check",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    for _, duration in ipairs{ "60s", "70s" } do
      c:fault_at("pull-begin", { node = "writer-1", kind = "pause", for_ = duration })
      c:node("writer-1"):flush{ bytes = "4KiB" }
      c:check(c:wait_event("pull-begin", { node = "writer-1" }), "the writer does not check its own file")
      c:sleep("2m")
    end
  end,
}
