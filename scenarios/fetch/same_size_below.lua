-- A local file may have the right path and size but other content: the previous version, or a damaged copy. Only a hash
-- reveals that, and each attempt of a pull computes one. On a slow link, where a file needs several pulls, this check
-- must not discard the partial download. Otherwise the file would be transferred forever and never arrive.
return {
  name = "fetch-same-size-below",
  about = "A reader has an outdated or damaged copy of a large file, with the right size. The replacement "
    .. "arrives over a slow link without starting over.",
  phase = 3,
  params = { size = 8000000, bandwidth = "300kbit/s" },
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  limit = "1h",

  run = function(c)
    local reader, writer = c:node("reader-1"), c:node("writer-1")
    local path = c:flush{ files = 1, bytes = c.params.size }[1]
    c:settle("2m")
    c.net:link(writer, reader, { bandwidth = c.params.bandwidth }) -- four minutes for the file
    local function is_there() return reader:sha256(path) == writer:sha256(path) end

    local function arrives(what)
      local before = reader:stats()
      c:check(not is_there(), what .. ": the reader has it already, so the run proves nothing")
      for _ = 1, 60 do -- a wait would hash both copies at each event
        if is_there() then break end
        c:sleep("10s")
      end
      c:check(is_there(), what .. " does not arrive")
      local after = reader:stats()
      c:check(after.failed > before.failed, what .. " came in one pull, so the run proves nothing")
      c:check(after.body_bytes - before.body_bytes < 1.1 * c.params.size, what .. " came more than once")
    end
    writer:rewrite(path, { bytes = c.params.size })
    c:sleep("2s")
    arrives("a rewrite of the same size")
    reader:corrupt(path, {})
    reader:scrub()
    c:sleep("2s")
    arrives("the damaged file")
  end,
}
