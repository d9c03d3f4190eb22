-- Two of five nodes are cut off and lose their votes. Two of the three voters are then replaced with empty volumes, a
-- moment apart. The second must stay until another node has a vote, or the three logs that remain are no majority.
return {
  name = "rotation-needed-voter-waits",
  about = "A voter that the majority needs delays its graceful stop until another node can take over its vote.",
  params = { gap = "0ms..3s" },
  cluster = { writers = 3, readers = 2 },
  closing = "short",

  run = function(c)
    for _, reader in ipairs(c:readers()) do c.net:isolate(reader, { for_ = "25s" }) end
    c:sleep("10s")
    for _, id in ipairs{ "writer-1", "writer-2" } do
      c:go(function() c:node(id):replace{ identity = "new", volume = "lost", start_delay = "1m" } end)
      c:sleep(c.params.gap)
    end
    c:sleep("2m")
  end,
}
