-- One node votes. The writer that would get the vote next crashes, and a moment later the voter stops gracefully. The
-- leader has not noticed the crash yet. If the crashed node got a vote, it would be one of two voters: no leader could
-- be elected without it, although a reader is available.
return {
  name = "rotation-heir-is-lost",
  about = "The only voter stops just after its likely successor has crashed. The vote goes to a node that is still running.",
  params = { silence = "400ms..1500ms" },
  cluster = { writers = 2, readers = 1, voters = 1 },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    c:node("writer-2"):kill{ host = false } -- its port refuses, so the stop does not wait for it
    c:sleep(c.params.silence)
    c:node("writer-1"):stop()
    c:wait(function() return c:leader() == reader end, "10s", "the reader leads")
    c:add{ role = "writer" }:flush{}
    c:wait(function() return #c:manifest() == 1 end, "30s", "a file of a new writer is registered")
  end,
}
