-- writer-2's clock is four minutes fast, which is allowed. Its forwarded registration stays valid for nine minutes:
-- until its timestamp is 300 s old by the leader's clock. A cache that keeps nonces for 300 s after receipt forgets it
-- too early. Meanwhile retention deletes the file. The attacker replays the registration, and Arc registers the deleted
-- file again, permanently, although no node has its content.
return {
  name = "clock-fast-clock-replay",
  about = "An attacker replays a registration from a writer with a fast clock. The nonce is remembered as "
    .. "long as its timestamp is valid, so the deleted file stays deleted.",
  phase = 4,
  params = { fast = "240s" },
  cluster = { writers = 2, readers = 2 },
  closing = "short",
  breaks = { arc = "no-replay" },

  run = function(c)
    local leader, fast = c:node("writer-1"), c:node("writer-2")
    local a = c:attacker{ on_path = { fast, leader } }
    fast:clock{ skew = c.params.fast }
    local cap
    c:go(function() cap = a:capture{ type = "ForwardApply", from = fast, to = leader } end)
    local path = fast:flush{ files = 1 }[1]
    c:settle("1m")
    c:check(cap ~= nil, "no registration was forwarded")
    if not cap then return end
    c:delete(path)
    local soon = a:replay(cap, { to = leader, after = "1m" })
    c:check(soon and soon.status == "error" and soon.code == "auth", "a replay within a minute was accepted")
    c:sleep("5m")
    fast:flush{ files = 1 } -- the nonce cache is swept only while a request is handled
    c:settle("1m")
    local late = a:replay(cap, { to = leader })
    c:check(late and late.status == "error" and late.code == "auth", "a replay after six minutes was accepted")
    c:sleep("1s")
    for _, entry in ipairs(c:manifest()) do
      c:check(entry.path ~= path, "the deleted file is registered again")
    end
  end,
}
