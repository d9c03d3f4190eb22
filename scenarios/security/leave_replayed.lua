-- A reader is restarted. An attacker captures the leave notice of its first process, and replays it to the leader and
-- to another reader while the second process runs. The notice is signed and still fresh, but must be ignored, because
-- it refers to a process that has ended. So must the notice for that other reader, which the
-- attacker holds back until then.
return {
  name = "security-leave-replayed",
  about = "An attacker replays a node's leave notice after its restart. It is ignored; Arc before 26.09.2 "
    .. "removes the healthy node.",
  phase = 3,
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "no-replay", phase3 = "no-replay", phase2 = "no-replay" },

  run = function(c)
    local writer, reader, other = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "LeaveNotify", from = reader, to = writer } end)
    local thief, held = c:attacker{ on_path = { other, reader } }, nil
    c:go(function() held = thief:capture{ type = "LeaveNotify", from = reader, to = other } end)
    thief:drop{ type = "LeaveNotify", from = reader }
    c:flush{ files = 1 }
    c:settle("1m")
    reader:restart{ down = "3s" }
    c:wait(function() return reader:ready() end, "1m", "the reader is ready again")
    c:check(cap ~= nil and held ~= nil, "no leave notice was captured")
    if not (cap and held) then return end
    a:replay(cap, { to = writer })
    a:replay(cap, { to = other, after = "1s" })
    thief:stop()
    thief:replay(held)
    c:flush{ files = 2 }
    c:sleep("30s")
    c:check(reader:holds_all(), "the reader was removed by a replay of its old leave notice")
  end,
}
