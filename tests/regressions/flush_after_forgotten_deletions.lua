-- A writer is killed with an unregistered flush, long after the manifest has begun to forget deletions. The flush must
-- be recovered, also when the disk has no time stamps and holds copies whose deletions the writer has missed.
return {
  name = "flush-after-forgotten-deletions",
  about = "Deletions that were forgotten before a flush do not prevent its recovery.",
  cluster = { writers = 2, readers = 1, limits = { deletion_memory = 8 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    writer:disk{ no_timestamps = true }
    for round, is_down in ipairs{ false, true } do
      local paths = c:node("writer-1"):flush{ files = 20, bytes = 100 }
      c:settle()
      if is_down then writer:kill() end
      for _, path in ipairs(paths) do c:delete(path) end
      if is_down then
        c:truncate_log()
        writer:start()
      end
      c:sleep("15s")
      c.net:isolate(writer, { for_ = "1s" })
      writer:flush{ bytes = 100 }
      writer:kill()
      writer:start()
      c:sleep("20s")
      c:check(#c:manifest() == round, "the flush is not registered, or deleted files are")
    end
  end,
}
