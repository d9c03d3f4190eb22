-- A reader's host is cut off. Its pod is force-deleted and starts elsewhere under the same name, while the old process
-- keeps running. When the network heals, the two must not keep taking the name from each other. Later the old one is
-- stopped, and its leave notice must not be applied to the new one.
return {
  name = "two-readers-one-name",
  about = "A reader keeps running behind a partition while a second pod starts with its name. Both remain members, the old one under an alias.",
  params = { files = 5, cut = "1m" },
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { ["phase2..arc"] = "scenario-check", ["arc-26.09.."] = "lists-members" },
  source = "Stays in 27.01: coordinator.go, handleJoinRequest and handleLeaveNotify, identify a "
    .. "node by its name alone.",

  run = function(c)
    c:flush{ files = c.params.files }
    c:settle("1m")
    local old = c:node("reader-2")
    c.net:isolate(old)
    c:sleep(c.params.cut)
    local new = c:add{ id = "reader-2" }
    c:wait(function() return new:ready() end, "2m", "the second pod is ready")
    c.net:heal()
    c:flush{ files = c.params.files }
    c:settle("2m")

    local writer = c:node("writer-1")
    c:always("the writer lists reader-2", function() return writer:members()["reader-2"] == "healthy" end)
    c:sleep("30s")
    c:check(new.goes_by == "reader-2", "the second pod has lost the name")
    c:check(old.goes_by ~= "reader-2" and writer:members()[old.goes_by] == "healthy", "the first pod is not listed under an alias")
    old:stop()
    c:flush{ files = c.params.files }
    c:settle("1m")
  end,
}
