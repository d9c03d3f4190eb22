-- The leader's pod is force-deleted, and its kubelet never learns of that; the network is fine. So the new pod asks a
-- leader of the same name to admit it. Both flush files. Then the new one dies, and the old one carries on.
return {
  name = "two-leaders-one-name",
  about = "A second pod joins with the name of the running leader. Files from both are registered, also after the second one crashes.",
  params = { files = 5 },
  cluster = { writers = 1, readers = 2 },
  breaks = { ["phase2.."] = "converges" },
  source = "Stays in 27.01: coordinator.go, handleJoinRequest, admits a second process under the "
    .. "leader's own name.",

  run = function(c)
    c:flush{ files = c.params.files }
    c:settle("1m")
    local old = c:leader()
    local new = c:add{ id = old.id }
    c:wait(function() return new:ready() end, "2m", "the second pod is ready")
    old:flush{ files = c.params.files }
    new:flush{ files = c.params.files }
    c:settle("2m")
    c:check(c:leader() == old, "the first pod is no longer the leader")
    c:check(new.goes_by == old.id and old.goes_by ~= old.id, "the second pod has not taken over the name")

    new:kill()
    old:flush{ files = c.params.files }
    c:settle("2m")
    c:check(#c:manifest() == 4 * c.params.files, "the manifest has " .. #c:manifest() .. " files")
    new:start()
    c:wait(function() return new:ready() end, "2m", "the second pod is back")
  end,
}
