-- The disks of two of five voters hang, and a third voter is replaced. The two still answer the leader. In an idle
-- cluster, no entry has shown yet that they store nothing.
return {
  name = "hung-disks-of-voters",
  about = "A voter counts only while it stores entries, so a graceful stop leaves a majority that can commit.",
  cluster = { writers = 3, readers = 2, leader = "writer-1" },
  closing = "short",
  expect = { at_most = { no_leader = "1s" } },
  run = function(c)
    for _, is_idle in ipairs{ true, false } do
      c:wait(function() return #c:nodes{ votes = true } == 5 end, "2m", "all nodes vote")
      c:settle()
      for _, reader in ipairs(c:readers()) do reader:disk{ stuck = "100s" } end
      if not is_idle then
        c:node("writer-1"):flush{ files = 3, every = "5s", bytes = 100 }
        c:check(#c:nodes{ votes = true } == 3, "voters that store nothing keep their votes")
      end
      local successor = c:node("writer-3"):replace{ identity = "stable", volume = "lost" }
      c:wait(function() return successor:up() and successor:ready() end, "1m", "the successor is ready")
      c:sleep("100s")
    end
  end,
}
