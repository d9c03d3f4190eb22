-- The primary writer is restarted again and again, each time for less than the interval of the health checks. At most
-- one check finds it absent, and such checks do not add up. Only a longer absence moves the role, and it does not move
-- back. The heir may miss its very first check: those that its predecessor missed do not count.
return {
  name = "rotation-role-outlasts-restarts",
  about = "A role stays with a holder that is often away for a moment, and moves for good when it is away for longer.",
  cluster = { writers = 3, readers = 1, leader = "reader-1" },
  closing = "short",

  run = function(c)
    local function primary()
      local path = c:flush{ bytes = "1KiB" }[1]
      c:wait(function() return c:leader() and c:leader():has(path) end, "10s", "the file reaches the leader")
      for _, file in ipairs(c:manifest()) do
        if file.path == path then return c:node(file.origin_node_id) end
      end
    end
    c:sleep("11s")
    local first = primary()
    for _ = 1, 5 do
      first:restart{ down = "4s" }
      c:sleep("7s..12s")
      c:check(primary() == first, "a short absence has moved the role")
    end

    first:kill()
    c:wait(function() return c:leader():members()[first.id] == "unhealthy" end, "1m", "a check finds the holder absent")
    c:sleep("6s") -- a second after the next check
    local heir = primary()
    heir:restart{ down = "4500ms" }
    first:start()
    c:sleep("15s")
    c:check(primary() == heir, "the role has not stayed with the heir")
  end,
}
