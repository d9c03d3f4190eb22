-- The leader stays the same, and a writer's registrations do not reach it for minutes. No election prompts the writer
-- to retry, so its backoff decides how late a file is registered. The backoff doubles to keep retries cheap, up to 10
-- s, and is reset for the next outage.
local ANSWER_S, FIRST_S, LONGEST_S = 5, 0.5, 10

return {
  name = "consensus-registration-unanswered",
  about = "A registration gets no answer for minutes. The writer retries with a backoff that doubles from 500 ms to 10 s.",
  cluster = { writers = 2, readers = 1 },
  network = { latency = "20ms" },
  closing = "short",

  run = function(c)
    local leader, writer = c:node("writer-1"), c:node("writer-2")
    local line = c:attacker{ on_path = { writer, leader } }
    for _ = 1, 2 do
      local tries = {}
      line:drop{ type = "ForwardApply", match = function()
        tries[#tries + 1] = c:now()
        return true
      end }
      writer:flush{ bytes = 100 }
      c:sleep("3m")
      line:stop()
      c:check(#tries > 10, "only " .. #tries .. " tries in three minutes")
      for try = 2, #tries do
        local pause = tries[try] - tries[try - 1] - ANSWER_S
        local due = math.min(FIRST_S * 2 ^ (try - 2), LONGEST_S)
        c:check(math.abs(pause - due) < 0.2, ("the pause before try %d is %.1f s, not %.1f s"):format(try, pause, due))
      end
      c:settle("20s")
    end
  end,
}
