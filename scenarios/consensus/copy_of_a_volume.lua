-- A new pod starts on a snapshot of the volume of a node that still runs, under the same or another node id. Both have
-- the same raft id, so peers would ignore the original as soon as the copy sent a message.
return {
  name = "consensus-copy-of-a-volume",
  about = "A pod that starts on a copy of a running node's volume is refused. It is accepted once the "
    .. "original is unresponsive, and the original exits when it returns.",
  phase = 3,
  params = { voters = 3 },
  cluster = function(params) return { writers = 2, readers = 2, voters = params.voters } end,
  expect = { lost = 0 },

  run = function(c)
    c:flush{ files = 4, bytes = "1KiB" }
    c:settle("1m")
    local original, copy
    for _, n in ipairs(c.rng:shuffle(c:nodes())) do
      original, copy = n, c:add{ role = n.role, id = c.rng:chance(0.5) and n.id or nil }
      copy:kill()
      copy:restore_volume(original:snapshot_volume(), { from = original })
      for start = 1, 2 do
        -- The second time, the copy's election timeout expires before any peer has judged its folder.
        if start == 2 then c.net:link(copy, "all", { latency = "1s" }) end
        copy:start()
        c:sleep("5s")
        c.net:heal()
        c:sleep("15s")
        c:check(not copy:up() and original:ready(), "the copy of " .. n.id .. " was not refused")
      end
    end
    c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
    if c.rng:chance(0.3) then return end

    -- A paused process looks like a dead one. The copy of a sole voter needs a fresh snapshot: no other log can help.
    original:pause("2m")
    if c.params.voters == 1 then copy:restore_volume(original:snapshot_volume(), { from = original }) end
    c:sleep("5s")
    copy:start()
    c:wait(function() return copy:ready() end, "100s", "the copy has replaced the original")
    c:wait(function() return not original:up() end, "3m", "the original has exited")
    c:flush{ files = 2, bytes = "1KiB" }
    c:settle("1m")
  end,
}
