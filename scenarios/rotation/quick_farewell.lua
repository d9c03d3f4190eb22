-- A node with nothing to hand over must not delay a rollout: not by listing its files, not by asking about each of
-- them, and not by waiting for a pod that has just left and that newer pods still consider healthy.
return {
  name = "rotation-quick-farewell",
  about = "Pods of an idle cluster have nothing to hand over. Each stops within half a second, including one that has just replaced another.",
  phase = 4,
  params = { files = 500 },
  cluster = { writers = 1, readers = 3 },
  closing = "short",

  run = function(c)
    c:flush{ files = c.params.files, bytes = "1KiB" }
    c:settle("1m")
    local fresh = c:node("writer-1"):replace{ identity = "new", volume = "lost" } -- the first in every list
    c:wait(function() return fresh:ready() end, "1m", "the new pod is ready")
    c:settle("1m")
    for _, node in ipairs{ fresh, c:node("reader-2"), c:node("reader-1") } do
      local began = c:now()
      node:stop{}
      c:metric("stop, ms", (c:now() - began) * 1000)
      c:check(c:now() - began < 0.5, node.id .. " took " .. c:now() - began .. " s to stop")
      node:start()
      c:wait(function() return node:ready() end, "1m", node.id .. " is back")
    end
  end,
}
