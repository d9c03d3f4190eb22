-- An attacker intercepts an authentic request, and asks for another file with the same MAC. This must fail, since the
-- MAC covers the path in every release.
return {
  name = "security-replay-path-swapped",
  about = "An attacker intercepts a fetch request and uses its MAC for another path. The "
    .. "request is refused.",
  phase = 2,
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local paths = c:flush{ files = 2, bytes = "100KiB" }
    c:settle("1m")
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    a:drop{ type = "FetchFile", from = reader, to = writer, for_ = "5s" }
    c:flush{ files = 1, bytes = "100KiB" }
    c:sleep("1s")
    c:check(cap ~= nil, "no fetch was captured")
    if not cap then return end
    c:check(not reader:has(cap.fields.path), "the request was not stopped")
    for _, path in ipairs(paths) do
      local reply = a:replay(cap, { to = writer, fields = { path = path } })
      c:check(reply and reply.status == "error", "the MAC of " .. cap.fields.path .. " was accepted for " .. path)
      c:check(reply and reply.body_bytes == 0, "a request with another path's MAC received file data")
    end
    c:settle("5m")
  end,
}
