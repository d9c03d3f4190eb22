-- A node runs on another cluster's volume, and is the seed of a new node. The real leader has admitted the new node
-- too, but its answer was lost (behaviour.md 17.3).
return {
  name = "new-node-joins-two-clusters",
  about = "Neither cluster can refuse a node that has no log yet.",
  cluster = { writers = 2, readers = 2, leader = "writer-1", seeds = { "writer-1", "writer-2" } },
  closing = "short",
  run = function(c)
    local source = c:cluster{ name = "former", writers = 1, readers = 0 }:node("writer-1")
    local leader, foreign = c:node("writer-1"), c:node("writer-2")
    local members = { leader, c:node("reader-1"), c:node("reader-2") }
    foreign:kill()
    foreign:restore_volume(source:snapshot_volume(), { from = source })
    c.net:partition(foreign, members)
    foreign:start()
    c:wait(function() return foreign:ready() end, "2m", "the other cluster runs")
    local new = c:add{}
    c:check(c:wait_event("command-proposed", { node = leader }), "the leader does not admit the new node")
    c.net:partition(new, members, { for_ = "20s" })
    c:sleep("25s")
    foreign:kill()
    new:kill()
    c.net:heal()
  end,
}
