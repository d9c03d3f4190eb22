-- Three writers run on their own hosts and six readers on spot instances. The writers get an ordinary rolling
-- update. Later all spot instances are reclaimed at once. Five nodes vote, and writers have priority, so three of five
-- voters are up and the cluster keeps working. If the update had moved the votes to readers for good, the cluster would
-- be stuck with every writer running.
--
-- With `--set away=6m` each writer is down long enough that a reader votes in its place until it is back. With
-- `--set calm=0s` the readers are reclaimed right after the update.
return {
  name = "votes-return",
  about = "After a rolling update the writers have their votes, so the cluster survives the loss of all readers.",
  phase = 3,
  params = { away = "5s..15s", calm = "1m" },
  cluster = { writers = 3, readers = 6 },

  run = function(c)
    c:flush{ files = 5, bytes = "64KiB" }
    c:settle("1m")
    c:rotate{ nodes = c:writers(), start_delay = c.params.away }
    c:sleep(c.params.calm)
    for _, reader in ipairs(c:readers()) do reader:kill{} end
    c:wait(function() return c:leader() ~= nil end, "1m", "the writers elect a leader")
    local before = #c:manifest()
    c:flush{ files = 5, bytes = "64KiB" }
    c:settle("5m") -- a pull may try each reader first, since their failure is not yet detected
    c:check(#c:manifest() == before + 5, "files flushed afterwards are not registered")
    for _, reader in ipairs(c:readers()) do reader:start() end
    c:settle("5m")
  end,
}
