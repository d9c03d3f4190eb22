-- A bit flips in a copy, and the next scrub is a day away. A new reader fetches that copy and reports the wrong
-- checksum. The holder checks its copy at once, and pulls the file again. Every copy of a second file is damaged: the
-- holders stop offering it, so the new reader learns that it is lost and becomes ready. Repeated false reports cannot
-- make a holder read more bytes than it has sent.
return {
  name = "storage-rot-is-reported",
  about = "A reader reports a checksum mismatch. The holder verifies its copy and repairs it, or stops offering it if the file is lost.",
  cluster = { writers = 1, readers = 1 },
  expect = { lost = 1 },

  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local paths = c:flush{ files = 4, bytes = "64KiB" }
    c:settle("1m")
    local rogue, checked = c:attacker{ member = reader }, writer:stats().skipped_local
    for _ = 1, 20 do
      rogue:send(writer, { type = "FetchFile", path = paths[3], byte_offset = 65536 })
      c:sleep("100ms")
    end
    c:check(writer:stats().skipped_local - checked <= #paths, "false reports make the writer read without a bound")

    writer:corrupt(paths[1])
    local first = c:add{}
    -- The partition makes the new reader ask the origin. An earlier one could delay its join.
    c:wait_event("barrier-begin", { node = first })
    c.net:partition(first, reader)
    c:wait(function() return writer:has(paths[1]) end, "1m", "the origin's copy is repaired")
    c.net:heal()
    c:wait(function() return first:ready() end, "1m", "the new reader is ready")

    for _, node in ipairs{ writer, reader, first } do
      node:corrupt(paths[2])
    end
    local second = c:add{}
    local began = c:now()
    c:wait(function() return second:ready() end, "7m", "the new reader is ready without the lost file")
    c:check(c:now() - began < 120, "the new reader took minutes to learn of the loss")
    c:check(second:query{}.missing == 1, "the new reader does not lack exactly the lost file")
  end,
}
