-- In a cluster that has forgotten deletions, a writer is killed again before the flush that it has just recovered is
-- registered.
return {
  name = "killed-again-during-recovery",
  about = "A second crash does not hide a recovered flush from the next process.",
  cluster = { writers = 2, readers = 1, limits = { deletion_memory = 8 } },
  closing = "short",
  expect = { may_have_no_effect = { "net:isolate" } },
  run = function(c)
    local writer = c:node("writer-2")
    c:flush{ files = 2, bytes = "4MiB" }
    c:settle()
    c:compact{ inputs = 2 }
    for size = 1, 12 do
      c:flush{ path = "db/cpu/2026/04/11/16/hot.parquet", bytes = size }
      c:sleep("1s")
    end
    c:settle()
    c.net:isolate(writer, { for_ = "1s" })
    writer:flush{ bytes = 100 }
    writer:kill()
    c:sleep("1s")
    writer:start()
    c:check(c:wait_event("barrier-end", { node = writer }), "the writer does not pass its barrier")
    c.net:isolate(writer, { for_ = "1s" })
    c:sleep("500ms")
    writer:kill()
    c:sleep("1s")
    writer:start()
    c:sleep("10s")
    c:check(#c:manifest() == 3, "the flush is not registered")
  end,
}
