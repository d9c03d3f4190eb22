-- The leader and the next voter have wrong clocks: first different ones, and then the same, as two pods of one host have.
return {
  name = "two-voters-have-wrong-clocks",
  about = "Leadership moves to a voter whose clock the majority accepts, and stays there.",
  cluster = { writers = 3, readers = 2 },
  closing = "short",
  run = function(c)
    local first, second, sound = table.unpack(c:writers())
    for _, skew in ipairs{ "-10m", "10m" } do
      assert(c:transfer_leader(first))
      first:clock{ skew = "10m" }
      second:clock{ skew = skew }
      local path = sound:flush{ bytes = 100 }[1]
      c:wait(function() return c:node("reader-1"):has(path) end, "90s", "the file arrives despite " .. skew)
      local leader = c:leader()
      for _ = 1, 12 do
        c:sleep("5s")
        c:check(c:leader() == leader, "leadership has moved on")
      end
      first:clock{}
      second:clock{}
      c:sleep("15s")
    end
  end,
}
