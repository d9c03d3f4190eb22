-- The primary writer is restarted repeatedly, each time for less than the health check interval. At most one check in a
-- row fails, and such failures do not add up. Only a longer absence moves the role, and it does not move back. The
-- successor may miss its very first check: the failed checks of its predecessor do not count against it.
return {
  name = "rotation-role-outlasts-restarts",
  about = "The primary writer keeps its role through repeated short restarts. After a longer outage the role moves and does not move back.",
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
    c:wait(function() return c:leader():members()[first.id] == "unhealthy" end, "1m", "the primary writer is marked unhealthy")
    c:sleep("6s") -- a second after the next check
    local heir = primary()
    heir:restart{ down = "4500ms" }
    first:start()
    c:sleep("15s")
    c:check(primary() == heir, "the role did not stay with the successor")
  end,
}
