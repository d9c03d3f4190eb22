-- A peer that timed out is asked last for a while. A large body on a slow link also times out, but has to resume at the
-- same peer to finish: if two slow peers took turns, each would discard what the other had sent, forever. So a transfer
-- that would finish within the attempts of a pull counts as slow, not as stalled.
return {
  name = "fetch-slow-is-not-stalled",
  about = "Transfers over slow links outlast the fetch timeout. Each retry resumes at the same peer, so no "
    .. "byte is fetched twice.",
  phase = 3,
  params = { files = 2, size = "30MiB", bandwidth = "3Mbit/s" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  limit = "2h",

  run = function(c)
    c:flush{ files = c.params.files, bytes = c.params.size }
    c:settle("10m")
    c:node("writer-1"):stop{}
    local fresh = c:add{ role = "reader" }
    for _, slow in ipairs{ c:node("reader-1"), c:node("reader-2") } do
      c.net:link(slow, fresh, { bandwidth = c.params.bandwidth })
    end
    c:wait(function() return fresh:ready() end, "1h", "the new reader is ready")
    c:check(fresh:stats().resumed > 0, "no transfer was resumed, so the run proves nothing")
    local bytes = 0
    for _, entry in ipairs(c:manifest()) do bytes = bytes + entry.size_bytes end
    c:check(fresh:stats().body_bytes == bytes, "data from one slow peer was fetched again from the other")
  end,
}
