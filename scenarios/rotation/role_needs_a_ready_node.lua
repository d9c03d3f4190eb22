-- writer-2 returns on an empty volume behind a slow link, and is healthy long before it is ready. When the primary writer stops, the
-- role must pass it over. Then the new primary returns in the same way, too quickly to miss two health checks.
return {
  name = "rotation-role-needs-a-ready-node",
  about = "The role of primary writer passes over a writer that is still catching up, and leaves one that stays unready.",
  cluster = { writers = 4, readers = 1, leader = "reader-1" },
  closing = "short",

  run = function(c)
    local function empty(node)
      node:kill()
      node = node:replace{ identity = "stable", volume = "lost", grace = "0s" }
      for _, peer in ipairs(c:nodes{}) do
        if peer ~= node then c.net:link(node, peer, { bandwidth = "1Mbit/s" }) end
      end
      return node
    end
    c:flush{ files = 1, bytes = "30MiB" }
    c:settle("1m")
    local first, slow = c:node("writer-1"), c:node("writer-2")
    c:check(c:primary() == first, "writer-1 is not the first primary")
    slow = empty(slow)
    c:sleep("80s")
    first:stop{}
    c:sleep("15s")
    local second = c:primary()
    c:check(not slow:ready(), "writer-2 has caught up already, so the run proves nothing")
    c:check(second and second:ready(), "the role went to a writer that is not ready")

    second = empty(second)
    c:sleep("2m")
    c:check(not second:ready(), "the primary has caught up already, so the run proves nothing")
    c:check(c:primary() and c:primary():ready(), "the role stayed with a writer that is not ready")
  end,
}
