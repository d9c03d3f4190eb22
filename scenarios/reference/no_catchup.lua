-- A reader joins after the files were written. Phase 2 pulls a file only when a running node applies
-- its registration, and only from the origin, which is gone here. The files never arrive, although
-- another reader has all of them.
return {
  name = "reference-no-catchup",
  about = "In `phase2`, there is no catch-up and only the origin is asked, so a reader that joins after "
    .. "the origin is gone never gets the old files.",
  params = { files = 5 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { phase2 = "converges" },

  run = function(c)
    c:flush{ files = c.params.files }
    c:settle("1m")
    c:node("writer-1"):kill{}
    c:wait(function() return c:leader() ~= nil end, "1m", "a leader is elected without the writer")
    c:add{ role = "reader" }
    c:sleep("2m")
  end,
}
