-- Two of five voters are gone, and only the later one will return with its log. A third is killed
-- while it waits for permission to leave.
return {
  name = "regression-quick-replacements",
  about = "The leader demotes no voter by relying on one whose stop has ended.",
  closing = "short",
  cluster = { writers = 2, compactors = 1, readers = 1, advertise = "name",
    config = { raft_election_timeout = 1500, raft_heartbeat_timeout = 1500 } },
  expect = { may_have_no_effect = true },
  run = function(c)
    c:at(0.1, function() c:flush{ bytes = "1B", files = 91, rate = "106/min" } end)
    c:at(9.4, function() c:node("compactor-1"):replace{ start_delay = "419ms" } end)
    c:at(13.5, function() c:node("reader-1"):replace{ start_delay = "488ms" } end)
    c:at(22.2, function() c:node("compactor-2"):replace{ start_delay = "7946ms" } end)
    c:at(22.3, function()
      c:node("writer-1"):replace{ grace = 1, start_delay = "1571ms", volume = "keep" }
    end)
    c:at(28.7, function() c:node("reader-2"):replace{ volume = "keep", start_delay = "3928ms" } end)
    c:at(31.7, function() c:force_election() end)
    c:at(31.8, function() c:node("writer-2"):replace{ grace = 1, start_delay = "206ms" } end)
    c:sleep("52001ms")
  end,
}
