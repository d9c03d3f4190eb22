-- A pull times out at the origin, which is then asked after all other peers. That penalty ends after five
-- minutes; otherwise the one node that is sure to have each new file would be asked last forever. A second
-- timeout starts a new five minutes.
return {
  name = "fetch-stall-is-forgiven",
  about = "After a pull times out at a peer, that peer is asked last for five minutes, and then in its usual order again.",
  cluster = { writers = 1, readers = 2, config = { replication_fetch_timeout_ms = 2000 } },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local line = c:attacker{ on_path = { reader, "all" } }
    local function first_asked_after(pause)
      line:drop{ type = "FetchFile", from = reader, to = writer }
      c:flush{ bytes = 100 }
      c:settle("1m")
      line:stop()
      c:sleep(pause)
      c:go(function() c:flush{ bytes = 100 } end)
      local asked = line:capture{ type = "FetchFile", from = reader }.to
      c:settle("1m")
      return asked
    end

    c:check(first_asked_after("5m10s") == writer.id, "the origin is still asked last after five minutes")
    c:check(first_asked_after("4m50s") ~= writer.id, "the origin is asked first within five minutes of its stall")
  end,
}
