-- A new writer's only seed address leads to a node on another cluster's volume, whose election the checkers do not see.
return {
  name = "forward-to-a-foreign-leader",
  about = "The first forwarded command is not taken for the beginning of a leadership.",
  cluster = { writers = 2, readers = 2, leader = "writer-1", seeds = { "writer-2" } },
  closing = "short",
  expect = { at_most = { never_visible = 1 } },
  run = function(c)
    local source = c:cluster{ name = "former", writers = 1, readers = 0 }:node("writer-1")
    local foreign = c:node("writer-2")
    foreign:kill()
    foreign:restore_volume(source:snapshot_volume(), { from = source })
    c.net:partition(foreign, { "writer-1", "reader-1", "reader-2" })
    foreign:start()
    c:wait(function() return foreign:ready() end, "2m", "the other cluster runs")
    local new = c:add{ role = "writer" }
    c.net:link(new, foreign, { latency = "5ms" })
    c:wait(function() return new:ready() end, "1m", "the new writer has joined it")
    new:flush{ bytes = 100 }
    c:sleep("2s")
    foreign:kill()
    new:kill()
    c.net:heal()
  end,
}
