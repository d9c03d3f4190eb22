-- A reader stops just as a third writer gets a vote. While that reader still votes too, the three
-- writers have only half of the votes.
return {
  name = "vote-beside-its-successor",
  about = "A voter that has left loses its vote as soon as its successor has one.",
  cluster = { writers = 2, readers = 3, leader = "writer-1" },
  network = { latency = "50ms" },
  closing = "short",
  run = function(c)
    local function voter_count() return #c:nodes{ votes = true } end
    c:add{ role = "writer" }
    local until_s = c:now() + 60
    while voter_count() < 6 and c:now() < until_s do c:sleep("5ms") end
    c:check(voter_count() == 6, "the new writer has no vote")
    c:node("reader-1"):stop()
    c:sleep("1s")
    c:check(voter_count() == 5, "the reader that has left still votes")
  end,
}
