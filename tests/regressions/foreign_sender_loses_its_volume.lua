-- A new node joins the cluster of a node that runs on a foreign volume. That node stops and loses its volume while its
-- last consensus message is in flight. The message still belongs to the foreign cluster.
return {
  name = "foreign-sender-loses-its-volume",
  about = "A consensus message belongs to the cluster that its sender was in when it sent it.",
  cluster = { writers = 2, readers = 2, leader = "writer-1", seeds = { "writer-1", "writer-2" } },
  closing = "short",
  run = function(c)
    local source = c:cluster{ name = "former", writers = 1, readers = 0 }:node("writer-1")
    local foreign = c:node("writer-2")
    local members = { c:node("writer-1"), c:node("reader-1"), c:node("reader-2") }
    foreign:kill()
    foreign:restore_volume(source:snapshot_volume(), { from = source })
    c.net:partition(foreign, members)
    foreign:start()
    c:wait(function() return foreign:ready() end, "2m", "the other cluster runs")
    local new = c:add{}
    c.net:partition(new, members)
    c:sleep("25s")
    c.net:link(foreign, new, { latency = "200ms" })
    c:sleep("2s")
    foreign:stop{ volume = "lost", grace = 1 }
    c:sleep("1s")
    new:kill()
    c.net:heal()
  end,
}
