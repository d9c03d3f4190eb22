-- A pod is killed and returns under a new name with its old volume, and so with the old raft id; the old name is
-- still listed. When it leads, the others look up the leader's address by that raft id. A node that picks the
-- wrong entry sends its registrations to a dead pod until the old name is removed. The join times do not help:
-- the old pod's clock was four minutes fast, which is allowed, so the dead pod seems to have joined last. Only
-- the order in the log is reliable.
return {
  name = "renamed-on-its-folder",
  about = "A pod returns on its old volume under a new name and becomes the leader. Other writers send their registrations to the new pod.",
  params = { files = 5, skew = "4m" },
  cluster = { writers = 2, readers = 2 },

  run = function(c)
    local old = c:node("writer-1")
    old:clock{ skew = c.params.skew }
    old:restart{ down = "2s" } -- it joins again with the fast clock
    c:wait(function() return old:ready() end, "1m", "the old pod is ready")
    c:flush{ files = c.params.files }
    c:settle("1m")
    old:kill{}
    c:wait(function() return c:leader() ~= nil and c:leader().id ~= old.id end, "1m", "another node is the leader")
    local new = old:replace{ identity = "new", volume = "keep", grace = "0s" }
    new:clock{}
    c:wait(function() return new:ready() end, "2m", "the new pod is ready")
    c:transfer_leader(new)
    c:node("writer-2"):flush{ files = c.params.files }
    c:settle("2m")
    c:check(#c:manifest() == 2 * c.params.files, "the manifest has " .. #c:manifest() .. " files")
  end,
}
