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
    local function intercept()
      local request
      c:go(function() request = a:capture{ type = "FetchFile", from = reader, to = writer } end)
      a:drop{ type = "FetchFile", from = reader, to = writer, for_ = "5s" }
      local path = c:flush{ files = 1, bytes = "100KiB" }[1]
      c:sleep("1s")
      c:check(request and not reader:has(path), "no fetch was held back")
      return request
    end
    local cap = intercept()
    c:settle("5m")

    -- A slow clock makes a request expire before the server has forgotten any nonce, so only its age refuses it. The
    -- clock is right again before the reader signs a heartbeat.
    reader:clock{ skew = -295, for_ = "100ms" }
    local early = a:replay(intercept(), { to = writer, after = "10s" })
    c:check(early and early.status == "error", "a request of a slow clock was served too late")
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
