-- A pod is replaced during a transfer, and its address disappears before the connection is closed. The reader's disk is
-- behind, so the reader still consumes bytes after the leave notice. The next candidate has also left, and its address
-- does not answer. Each of the two may cost the reader a second of silence, not a full timeout.
return {
  name = "fetch-bytes-after-a-goodbye",
  about = "A reader fetches from peers that have sent a leave notice and gone silent. It abandons each within seconds instead of waiting for a timeout.",
  cluster = {
    writers = 1,
    readers = 4,
    leader = "reader-1",
    voters = 3, -- If the reader voted, the writer might wait for its disk before it leaves.
    zones = { ["writer-1"] = "a", ["reader-4"] = "a", ["reader-3"] = "a", ["reader-1"] = "b", ["reader-2"] = "b" },
  },
  network = { bandwidth = "1Mbit/s" },
  closing = "short",

  run = function(c)
    local writer, reader, neighbour = c:node("writer-1"), c:node("reader-4"), c:node("reader-3")
    local path = writer:flush{ bytes = "512KiB" }[1]
    c:settle("1m")
    -- A process that has not measured its peers asks the origin first, and then the other node of its zone.
    reader:restart{}
    c:settle("1m")
    c:sleep("10s")
    reader:remove(path)
    c:go(function() reader:query{} end)
    local source = c:wait_event("serve-begin", { timeout = "5s" })
    c:check(source == writer, "the reader asks the writer first")
    c:sleep("1s")
    neighbour:stop{}
    c.net:blackhole(neighbour)

    reader:disk{ stuck = "800ms" }
    c:sleep("300ms")
    writer:replace{ identity = "new", volume = "keep", start_delay = "20s" }
    c:wait(function() return reader:members()[writer.id] == "leaving" end, "1s", "the reader has received the leave notice")
    local function check_next_try(min_s, max_s, claim)
      local began = c:now()
      local node = c:wait_event("download-begin", { node = reader, timeout = max_s })
      c:check(node ~= nil and c:now() - began > min_s, claim)
    end
    check_next_try(1.5, 3.5, "the reader leaves the writer, but only after its last bytes")
    check_next_try(0.5, 1.5, "the reader waits about a second for the silent neighbour")
    c:wait(function() return reader:has(path) end, "6s",
      "the reader gets the file without waiting for departed peers")
    c.net:heal()
    neighbour:start()
  end,
}
