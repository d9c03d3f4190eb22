-- A chart fills the second secret from an unset value, which leaves a single space. That must not count as a secret: an
-- attacker who guesses it gets nothing.
return {
  name = "security-blank-second-secret",
  about = "A second secret that consists of whitespace is treated as unset. Requests that are signed with it are refused.",
  cluster = { writers = 1, readers = 1, config = { second_shared_secret = " " } },
  closing = "short",

  run = function(c)
    local path = c:flush()[1]
    c:settle("1m")
    local guesser = c:add{ config = { shared_secret = " " } }
    local reply = c:attacker{ member = guesser }:send(c:node("writer-1"), { type = "FetchFile", path = path })
    c:check(reply and reply.code == "auth", "a fetch that was signed with a blank is not refused")
  end,
}
