-- Only one writer is awaited. If all kept their votes, the third death would cost the majority.
return {
  name = "writers-die-in-turn",
  about = "The readers keep a leader when all three writers die, one after another.",
  cluster = { writers = 3, readers = 4 },
  closing = "short",
  run = function(c)
    for _, writer in ipairs(c:writers()) do
      writer:kill()
      c:sleep("15s")
      c:check(c:leader() ~= nil, "there is no leader")
    end
  end,
}
