-- Loses one write, leaves one invisible, or both. test_expect.c judges the run under various limits.
local FILE = { bytes = "1KiB" }

---@type table<string, fun(writer: replisim.Node, reader: replisim.Node, c: replisim.Cluster)>
local LOSSES = {
  none = function() end,
  visible = function(writer, reader, c)
    local path = writer:flush(FILE)[1]
    c:sleep("1s")
    writer:remove(path)
    reader:remove(path)
  end,
  invisible = function(writer, _, c)
    c.net:refuse(writer, { for_ = "2s" })
    local path = writer:flush(FILE)[1]
    c:sleep("1s")
    writer:remove(path)
  end,
}

return {
  name = "default-limits",
  about = "A limit replaces only its own default.",
  -- `measure` and `limit` form a limit of the scenario's own.
  params = { loses = "none", strands = false, leader = "writer-1", measure = "", limit = "0" },
  cluster = function(params)
    return { writers = 1, readers = 1, voters = params.leader == "writer-1" and 1 or 2,
      leader = params.leader }
  end,
  closing = "short",
  expect = function(params)
    return { at_most = params.measure ~= "" and { [params.measure] = params.limit } or nil }
  end,
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c:clients{ rate = "1/h" }:stop() -- Limits on the service need clients.
    writer:flush(FILE)
    c:sleep("1s")
    LOSSES[c.params.loses](writer, reader, c)
    c:sleep("5s")
    if c.params.strands then
      reader:kill()
      writer:flush(FILE)
      c:sleep("1s")
    end
  end,
}
