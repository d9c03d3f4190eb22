-- A node starts from an old snapshot, and fetches a file that its earlier process had removed. When it has replayed its
-- log, the manifest has forgotten that deletion. The copy must not be taken for an unregistered flush.
--
-- The node fetches it as a reader, and then restarts as a writer. The cluster has been forced meanwhile, so the writer
-- searches its disk.
return {
  name = "replay-pulls-a-forgotten-file",
  about = "A file that is pulled again during the replay of the log stays deleted.",
  cluster = { writers = 3, readers = 2, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  expect = { may_have_no_effect = { "c:go" } },
  run = function(c)
    local writer, laggard = c:node("writer-2"), c:node("reader-1")
    local others = { "writer-1", "writer-3", "reader-2" }
    local old = c:flush{ bytes = 100 }[1]
    c:settle()
    c:snapshot(writer)
    c.net:partition(laggard, others)
    c:delete(old)
    for _ = 1, 3 do
      for _, path in ipairs(c:flush{ files = 4, bytes = 100 }) do c:delete(path) end
      c:sleep("2s")
    end
    c:check(not writer:sha256(old), "the writer has not removed the deleted file")
    writer:kill()
    c.net:partition(writer, others)
    writer:start{ config = { role = "reader" } }
    c:wait(function() return writer:sha256(old) ~= nil end, "2m", "the node fetches the deleted file")
    writer:kill()
    writer:start{ config = { role = "writer" } }
    c:check(select(2, c:wait_event("pull-end", { node = writer })) == old, "the writer does not verify the copy")

    -- A correct writer has nothing to register, so this wait is expected not to end.
    c:go(function()
      local _, path = c:wait_event("registration-done", { node = writer })
      c:check(path ~= old, "recovery has registered the copy, or reported that it cannot judge it")
    end)
    for _, id in ipairs(others) do c:node(id):kill() end
    for row, id in ipairs(others) do
      c:node(id):start{ force_new_cluster = row == 1 }
      c:sleep("10s")
    end
    c.net:heal()
    c:wait(function() return writer:ready() and not writer:sha256(old) end, "1m", "the writer removes the copy")
    c:sleep("15s")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}
