-- A pod rotation that is small enough for `sweep --each-step`. Files arrive while each pod is down, so a pod that
-- trusts its old file manifest becomes ready without them.
return {
  name = "steps-rotation",
  about = "A reader and then the leader are rescheduled while files arrive. Neither becomes ready without those files.",
  breaks = { arc = "query-complete" },
  cluster = { writers = 2, readers = 1 },

  run = function(c)
    c:flush{ bytes = "4KiB" }
    c:settle()
    for _, pod in ipairs{ { "reader-1", "keep" }, { "writer-1", "lost" } } do
      local node = c:node(pod[1])
      local successor = node:replace{ identity = "stable", volume = pod[2], start_delay = "5s" }
      c:wait(function() return not node:up() end, "5m", "the pod stops")
      c:flush{ bytes = "4KiB" }
      c:wait(function() return successor:ready() end, "5m", "the new pod becomes ready")
      c:settle()
    end
  end,
}
