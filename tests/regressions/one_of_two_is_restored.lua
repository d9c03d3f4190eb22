-- A backup is taken while one of two nodes is away, so its log makes the other the only voter. That node is restored
-- later. Its peer has no leader then if the node was killed, and is itself the only voter if the node was stopped.
local function restore(c, is_killed, address, away)
  local restored, peer = table.unpack(c:nodes{ up = true })
  peer:stop()
  c:sleep(away)
  local backup = restored:snapshot_volume()
  peer:start()
  c:wait(function() return peer:ready() end, "20s", "the peer is ready")
  local path = restored:flush{ bytes = "1KiB" }[1]
  c:settle("1m")
  if is_killed then restored:kill() else restored:stop() end
  c:sleep(away)
  restored = assert(restored:replace{
    identity = "stable", volume = "keep", address = address, start_delay = "1s",
  })
  assert(restored:restore_volume(backup))
  c:wait(function() return restored:ready() and peer:ready() end, "30s", "both nodes are ready")
  c:check(restored:has(path), "the restored node has elected itself with an outdated log")
end

---@type replisim.Scenario
return {
  name = "one-of-two-is-restored",
  about = "A node whose restored log makes it the only voter follows its running peer.",
  cluster = { writers = 2, readers = 0 },
  closing = "short",
  expect = { lost = 0 },
  run = function(c)
    for _, is_killed in ipairs{ true, false } do
      for _, address in ipairs{ "keep", "new" } do
        restore(c, is_killed, address, "1s")
        restore(c, is_killed, address, "2m")
      end
    end
  end,
}
