-- An attacker intercepts a fetch, so no server has seen its nonce. Within 300 s of its timestamp it would be valid
-- once. After that every release refuses it as too old, and the age is checked before anything else. A restart of the
-- server, which forgets all nonces, changes nothing.
return {
  name = "security-replay-after-window",
  about = "An attacker delays a request for more than 300 s. It is refused, also by a restarted node with "
    .. "an empty nonce cache.",
  phase = 2,
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    a:drop{ type = "FetchFile", from = reader, to = writer, for_ = "5s" }
    c:flush{ files = 1, bytes = "100KiB" }
    c:sleep("1s")
    c:check(cap ~= nil, "no fetch was captured")
    c:check(#reader:files() == 0, "the request was not held back")
    if not cap then return end
    c:settle("5m")
    c:sleep(302 - c:now())
    local late = a:replay(cap, { to = writer })
    c:check(late and late.status == "error" and late.error == "authentication failed", "an old request was served")
    c:check(late and late.body_bytes == 0, "an expired request received file data")
    writer:restart{ down = "1s" }
    c:wait(function() return writer:ready() end, "1m", "the writer is ready again")
    local later = a:replay(cap, { to = writer })
    c:check(later and later.status == "error", "a restarted server served an old request")
  end,
}
