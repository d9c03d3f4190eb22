-- Whoever has the secret signs a fetch in a name that no member has. Without its second MAC, another node cannot tell
-- it from the request of an older release that has yet to join.
return {
  name = "stripped-request-of-no-member",
  about = "mac-binds-all does not demand a second MAC that nothing announces.",
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  run = function(c)
    local path = c:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    local attacker = c:attacker{ on_path = "all", member = "writer-1" }
    c:go(function()
      attacker:send("reader-1", { type = "FetchFile", node_id = "nobody", path = path })
    end)
    local request = attacker:capture{ type = "FetchFile" }
    local reply = attacker:replay(request, { to = "reader-2", fields = { bound_hmac = "" } })
    c:check(reply and reply.status == "ok", "the request was refused")
    attacker:stop()
  end,
}
