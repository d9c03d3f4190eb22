-- An on-path attacker replays a reader's fetch, byte for byte. Arc does not remember the nonces of fetches: for five
-- minutes each copy of the request gets the whole file.
return {
  name = "reference-fetch-replay",
  about = "In Arc, a captured fetch request can be replayed for five minutes, until its "
    .. "timestamp expires.",
  params = {},
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  breaks = { ["phase2.."] = "no-replay" },
  source = "Stays in 27.01: coordinator.go, handleFetchFile, does not use the nonce cache.",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local cap
    c:go(function() cap = a:capture{ type = "FetchFile", from = reader, to = writer } end)
    c:flush{ files = 1 }
    c:settle("1m")
    c:check(cap ~= nil, "no fetch was captured between reader and writer")
    if cap then a:replay(cap, { to = writer }) end
  end,
}
