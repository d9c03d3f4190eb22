-- Both voting readers have lost their volumes when a writer crashes. A vote for a new reader cannot
-- be committed now. It would raise the quorum to four, which the three writers do not have once that
-- reader is lost too.
return {
  name = "promotion-without-a-majority",
  about = "A leader adds no voter while even the new one would not give it a majority.",
  cluster = { writers = 3, readers = 2, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local function lose_readers()
      for _, reader in ipairs(c:nodes{ role = "reader", up = true }) do
        reader:replace{ identity = "new", grace = 0, start_delay = "200ms" }
      end
    end
    local writer = c:node("writer-3")
    lose_readers()
    c:sleep("1.8s") -- The leader misses the readers before it steps down.
    writer:kill()
    c:sleep("5s")
    c:check(c:leader() == nil, "the dead readers lost their votes before the crash")
    lose_readers()
    writer:start()
    c:wait(function() return c:leader() ~= nil end, "1m", "the writers elect a leader")
  end,
}
