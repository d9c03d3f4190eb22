-- As in fetch_replay.lua, but at another node: a reader's request to the writer is replayed to a second reader. The MAC
-- does not cover the recipient, so any holder of the file serves it to whoever replays the request.
return {
  name = "reference-fetch-for-another",
  about = "In Arc, a fetch request that was signed for one node is accepted by any other, so an attacker "
    .. "can replay it anywhere.",
  params = {},
  cluster = { writers = 1, readers = 2 },
  closing = "short",
  breaks = { ["phase2.."] = "scenario-check" },
  source = "Stays in 27.01: security/auth.go, computeFetchHMACRaw, does not cover the recipient.",

  run = function(c)
    local writer, reader, other = c:node("writer-1"), c:node("reader-1"), c:node("reader-2")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    c:flush{ files = 1 }
    c:settle("1m")
    c:check(cap ~= nil, "no fetch was captured between reader and writer")
    if not cap then return end
    local reply = a:replay(cap, { to = other })
    c:check(not reply or reply.body_bytes == 0, "a reader served a fetch that was not meant for it")
  end,
}
