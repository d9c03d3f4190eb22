-- Three writers rewrite one file at the same moment, and each repeats its rewrite until it succeeds. Without a commit, a
-- rewrite then gets no success either, although it applies later.
local function rewrite_until_accepted(c, writer, path, tally)
  while true do
    local is_done, reason = writer:rewrite(path)
    if is_done then break end
    c:check(reason ~= "timed out", "a refused rewrite has waited for its timeout")
    tally.refused = tally.refused + 1
    c:sleep("500ms")
  end
  tally.accepted = tally.accepted + 1
end

return {
  name = "rewrites-race",
  about = "Of concurrent rewrites, only the one that the log accepts succeeds.",
  cluster = { writers = 3, readers = 0, leader = "writer-1" },
  closing = "short",
  run = function(c)
    local path, tally = c:flush{ bytes = 1000 }[1], { accepted = 0, refused = 0 }
    c:settle()
    for _, writer in ipairs(c:writers()) do
      c:go(function() rewrite_until_accepted(c, writer, path, tally) end)
    end
    c:wait(function() return tally.accepted == 3 end, "1m", "all rewrites have succeeded")
    c:check(tally.refused >= 2, "rewrites of one version have all succeeded")
    c:settle()

    local writer = c:node("writer-2")
    local replaced = writer:flush{ bytes = 1000 }[1]
    c:settle()
    c.net:isolate(writer)
    local began_s = c:now()
    local _, reason = writer:rewrite(path)
    c:check(reason == "timed out" and c:now() - began_s < 11, "the rewrite does not time out after 10 s")
    writer:flush{ path = replaced, bytes = 1000 }
    began_s, _, reason = c:now(), writer:rewrite(replaced)
    c:check(reason == "timed out" and c:now() - began_s < 11, "the wait for a registration has no such limit")
    c.net:heal()
    c:wait(function() return c:node("writer-1"):sha256(path) == writer:sha256(path) end, "1m", "the rewrite applies")
    c:settle()
  end,
}
