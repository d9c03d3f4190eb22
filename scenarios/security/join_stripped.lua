-- The second MAC of fetches is only required because of one flag in a node's record, which its join sets. If an
-- attacker could replay that join with the flag cleared, the node's fetches would no longer need a second MAC, and a
-- fetch captured at one server would be served by any other.
return {
  name = "security-join-stripped",
  about = "An attacker replays a join without its second MAC. That node's fetches still require a second MAC.",
  phase = 4,
  params = {},
  -- Joins go to a follower first, where they can be captured.
  cluster = { writers = 2, readers = 3, seeds = { "writer-2", "writer-1" } },
  closing = "short",
  breaks = { arc = "scenario-check" },

  run = function(c)
    local leader, reader, other = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    local a = c:attacker{ on_path = { leader, reader } }
    local joins, fetch = {}, nil
    for _, node in ipairs{ other, c:node("writer-2"), c:node("reader-3") } do
      local listener = c:attacker{ on_path = { reader, node } }
      c:go(function() joins[#joins + 1] = listener:capture{ type = "JoinRequest", from = reader, to = node } end)
    end
    a:drop{ type = "JoinRequest", from = reader, to = leader, for_ = "8s" }
    reader:kill()
    c:sleep("2s")
    reader:start()
    c:wait(function() return reader:ready() and #joins > 0 end, "2m", "the reader is ready again")
    c:go(function() fetch = a:capture{ type = "FetchFile", from = reader, to = leader } end)
    c:flush{ files = 1, bytes = "100KiB" }
    c:settle("1m")
    c:check(fetch ~= nil, "no fetch was captured")
    if not fetch then return end
    for _, join in ipairs(joins) do
      a:replay(join, { to = leader, fields = { bound_fetch = false, bound_hmac = "" } })
    end
    c:sleep("2s")
    local reply = a:replay(fetch, { to = other, fields = { bound_hmac = "" } })
    c:check(not reply or reply.body_bytes == 0, "a fetch without its second MAC is served")
    c:settle("1m")
  end,
}
