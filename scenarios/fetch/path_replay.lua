-- An on-path attacker intercepts an honest fetch and uses its MAC for another file. It also replays, byte for byte, a
-- fetch that was already served. Every release must refuse the first; Arc accepts the second.
return {
  name = "fetch-path-replay",
  about = "An attacker replays a captured fetch request, for the same path and for another one. Neither gets any data.",
  phase = 2,
  params = {},
  cluster = { writers = 1, readers = 2 },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local function next_request()
      c:go(function() c:flush{} end)
      return a:capture{ type = "FetchFile", from = reader, to = writer }
    end
    local served = next_request()
    c:settle("2m")

    -- The writer has not seen this nonce, so only the MAC can expose the forgery.
    a:drop{ type = "FetchFile", from = reader, to = writer, for_ = "1s" }
    local moved = a:replay(next_request(), { to = writer, fields = { path = served.fields.path } })
    c:check(moved and moved.status == "error", "the MAC of one path was accepted for another, or there was no answer")
    c:check(moved and moved.body_bytes == 0, "a request with another path's MAC received file data")

    local again = a:replay(served, { to = writer, after = "1s" })
    c:sometimes("replayed-fetch-refused", not again or again.status ~= "ok")
    c:check(again and again.body_bytes == 0, "a fetch sent again byte for byte was served")
  end,
}
