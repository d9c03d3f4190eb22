-- Who ran into a time-out is asked last for a while. A long body over a slow link runs into one as well, and has to
-- go on at the same peer to come to its end: with two such peers that took turns, each would throw away what the
-- other one sent, for ever. So a body that would be whole within the attempts of a pull counts as slow only.
return {
  name = "fetch-slow-is-not-stalled",
  about = "Files that take longer than one time-out still arrive over slow links: a retry resumes at the same "
    .. "peer instead of starting again at another.",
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
    c:wait(function() return fresh:ready() end, "1h", "two slow peers have every file, and the new reader has not")
    c:check(fresh:stats().resumed > 0, "no body went on where it broke off: nothing is shown")
    local bytes = 0
    for _, entry in ipairs(c:manifest()) do bytes = bytes + entry.size_bytes end
    c:check(fresh:stats().body_bytes == bytes, "what a slow peer had sent was fetched again from the other one")
  end,
}
