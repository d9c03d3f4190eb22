-- Each phase of a fetch has its own time limit, which must not be applied to another phase. The body has the configured
-- timeout, whether ten minutes or five seconds. The request has 10 s, however slowly it trickles in, the ack 15 s and
-- the server's disk 5 s, whatever the timeout of the body.
return {
  name = "fetch-time-limits",
  about = "The configured timeouts apply only to the body of a fetch. The waits for the request, the ack "
    .. "and the server's disk have their own limits.",
  cluster = { writers = 1, readers = 1,
    config = { replication_fetch_timeout_ms = 600000, replication_serve_timeout_ms = 600000 } },
  closing = "short",

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local a = c:attacker{ on_path = { writer, reader } }
    local function arrives(path)
      for _ = 1, 400 do
        if reader:has(path) then return end
        c:sleep("1s")
      end
      c:check(false, path .. " does not arrive")
    end

    c.net:link(writer, reader, { bandwidth = "10kB/s" })
    local path = writer:flush{ bytes = "2500kB" }[1]
    for _, kind in ipairs{ "connect", "slow-frame" } do a:flood(writer, { connections = 2, rate = 1, kind = kind }) end
    c:sleep("15s")
    a:stop()
    arrives(path)
    c:check(reader:stats().resumed == 0, "a transfer of four minutes was aborted")
    c.net:heal()

    writer:hostile{ kind = "never-ack" }
    c:go(function() writer:flush{} end)
    a:capture{ type = "FetchFile", from = reader }
    local asked = c:now()
    a:capture{ type = "FetchFile", from = reader }
    c:check(c:now() - asked > 15 and c:now() - asked < 17, "an ack was awaited for " .. (c:now() - asked) .. " s")
    writer:hostile(nil)
    c:settle("1m")

    writer:disk{ stuck = "13s" }
    reader:remove(path)
    reader:scrub()
    local ack = a:capture{ type = "FetchFileAck", from = writer }
    c:check(ack.fields.code == "backend", "the server waited for its stuck disk")
    c:settle("5m")

    writer:restart{ down = "1s", config = { replication_serve_timeout_ms = 5000 } }
    c:settle("1m")
    c:go(function() path = writer:flush{ bytes = "2MiB" }[1] end)
    a:capture{ type = "FetchFileAck", from = writer }
    reader:disk{ stuck = "30s" }
    c:sleep("30s")
    arrives(path)
    c:check(reader:stats().resumed > 0, "the server waited half a minute for a stalled reader")
  end,
}
