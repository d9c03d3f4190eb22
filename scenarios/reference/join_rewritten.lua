-- An attacker captures a reader's join request and resends it with another address. The MAC covers only
-- the name and the time, and its nonce is not remembered: the leader now directs all nodes to the
-- attacker's address for that reader.
return {
  name = "reference-join-rewritten",
  about = "In Arc before 26.09.2, an attacker can replay a captured join with another address, and all "
    .. "nodes then connect to that address.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { arc = "no-replay", phase3 = "no-replay", phase2 = "no-replay" },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:flush{ files = 1 }
    c:settle("1m")
    c:go(function() cap = a:capture{ type = "JoinRequest", from = reader, to = writer } end)
    reader:stop{}
    reader:start{}
    c:settle("1m")
    c:check(cap ~= nil, "no join was captured")
    if not cap then return end
    local address = reader.addr
    local other = address:gsub("^%d%d", "99") -- The length of the frame must not change.
    a:send(writer, (cap.bytes:gsub(address:gsub("%p", "%%%0"), other)))
    c:flush{ files = 2 }
    c:sleep("1m")
  end,
}
