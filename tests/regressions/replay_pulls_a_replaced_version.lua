-- A node starts from an old snapshot, and fetches a version that was later replaced and deleted. When it has replayed
-- its log, the manifest has forgotten that deletion, which names another hash than the copy has.
--
-- The node fetches it as a reader, and then restarts as a writer.
return {
  name = "replay-pulls-a-replaced-version",
  about = "An old version that is pulled again during the replay of the log stays deleted.",
  cluster = { writers = 3, readers = 2, leader = "writer-1", limits = { deletion_memory = 8 } },
  closing = "short",
  expect = { may_have_no_effect = { "c:go" } },
  run = function(c)
    local writer, laggard = c:node("writer-2"), c:node("reader-1")
    local others = { "writer-1", "writer-3", "reader-2" }
    local old = c:flush{ bytes = 100 }[1]
    c:settle()
    local old_sha256 = writer:sha256(old)
    c:snapshot(writer)
    c.net:partition(laggard, others)
    c:flush{ path = old, bytes = c.rng:pick{ 100, 200 } }
    c:wait(function() return writer:sha256(old) ~= old_sha256 end, "1m", "the writer has the new version")
    c:delete(old)
    for _ = 1, 3 do
      for _, path in ipairs(c:flush{ files = 4, bytes = 100 }) do c:delete(path) end
      c:sleep("2s")
    end
    writer:kill()
    c.net:partition(writer, others)
    writer:start{ config = { role = "reader" } }
    c:wait(function() return writer:sha256(old) == old_sha256 end, "2m", "the node fetches the old version")
    writer:kill()
    writer:start{ config = { role = "writer" } }
    c:check(select(2, c:wait_event("pull-end", { node = writer })) == old, "the writer does not verify the copy")

    -- A correct writer has nothing to register, so this wait is expected not to end.
    c:go(function()
      local _, path = c:wait_event("registration-done", { node = writer })
      c:check(path ~= old, "recovery has registered the copy, or reported that it cannot judge it")
    end)
    c.net:heal()
    c:wait(function() return writer:ready() and not writer:sha256(old) end, "1m", "the writer removes the copy")
    c:sleep("15s")
    c:check(#c:manifest() == 0, "the deleted file is registered again")
  end,
}
