-- A writer's host loses power while it sends a large file, and is back after a second at the same address. Its readers
-- get no sign that their connections are dead. They learn that the writer has joined again, and must retry then rather
-- than wait a minute for the timeout while they report ready.
return {
  name = "fetch-origin-restarts",
  about = "A writer loses power during a transfer and restarts. Its readers retry as soon as it rejoins, instead of waiting for the timeout.",
  params = { within = 15 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local writer = c:node("writer-1")
    c.net:link("all", "all", { bandwidth = "1MiB/s" })
    local path = writer:flush{ bytes = "8MiB" }[1]
    c:sleep("2s")
    writer:kill{ host = true }
    c:sleep("1s")
    writer:start()
    local began = c:now()
    for _, reader in ipairs(c:readers()) do
      c:wait(function() return reader:has(path) end, "5m", reader.id .. " has the file")
    end
    c:check(c:now() - began < c.params.within, "the readers were behind for " .. (c:now() - began) .. " s")
  end,
}
