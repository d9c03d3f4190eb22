-- One of two voters gives up its vote when it stops, so the other can admit a successor with an empty volume.
local function add_file(c)
  c:check(#c:writers()[1]:flush{ bytes = "1KiB" } == 1, "the writer refuses a file")
  c:settle("1m")
end

---@type replisim.Scenario
return {
  name = "two-pods-are-replaced",
  about = "A cluster of two keeps its files and its leader when its pods are replaced gracefully.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  expect = { lost = 0 },
  run = function(c)
    for _, identity in ipairs{ "stable", "new" } do
      for _, volume in ipairs{ "lost", "keep" } do
        for _, is_leader in ipairs{ true, false, false, true } do
          add_file(c)
          local nodes = c:nodes{ up = true }
          local node = (nodes[1] == c:leader()) == is_leader and nodes[1] or nodes[2]
          c:check(c:rotate{ nodes = { node }, identity = identity, volume = volume })
          c:check(#c:nodes{ up = true, votes = true } == 2, "the successor has no vote")
        end
      end
    end
    -- A crash before the leave notice is recorded makes the leader forget that the old pod has left.
    c:check(c:rotate{ nodes = c:readers(), identity = "new", volume = "lost", start_delay = 0 })
    c:writers()[1]:kill()
    c:writers()[1]:start()
    add_file(c)
    c:check(c:rotate{ volume = "lost" })
    add_file(c)
  end,
}
