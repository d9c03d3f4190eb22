-- While a writer is away, a reader votes in its place and becomes the leader. A leader cannot remove its own vote, so
-- when the writer is back the reader has to hand over leadership first. All this happens twice in the same process.
return {
  name = "rotation-reader-gives-way",
  about = "A reader takes over a stopped writer's vote and becomes the leader. It gives up both when the writer returns, twice in a row.",
  cluster = { writers = 3, readers = 1, voters = 3 },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-3"), c:node("reader-1")
    local function reader_votes() return #c:nodes{ role = "reader", votes = true } == 1 end
    for _ = 1, 2 do
      writer:stop()
      c:wait(reader_votes, "10s", "the reader gets the vote")
      c:transfer_leader(reader)
      writer:start()
      c:wait(function() return not reader_votes() end, "30s", "the reader gives the vote back")
      c:check(#c:nodes{ votes = true } == 3, "not all writers vote")
    end
  end,
}
