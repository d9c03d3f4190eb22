-- Both peers' copies are damaged, and their disks hang until the writer has decided to trust them.
-- They notice the damage while it sends its leave notices, which is too late to count against it.
return {
  name = "late-damage-report",
  cluster = { writers = 1, readers = 2, leader = "reader-1" },
  network = { latency = "50ms" },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    local path = writer:flush{ bytes = 100 }[1]
    c:settle()
    for _, reader in ipairs(c:readers()) do
      assert(reader:corrupt(path))
      reader:disk{ stuck = "1m" }
    end
    c:go(function()
      assert(c:wait_event("handover-end"))
      for _, reader in ipairs(c:readers()) do reader:disk{} end
    end)
    writer:restart()
  end,
}
