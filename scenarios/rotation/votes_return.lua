-- Three writers run on their own hosts and six readers on spot instances. The writers get an ordinary rolling
-- update. Each is down long enough to count as failed, so a reader votes in its place. Later all spot instances are
-- reclaimed at once. Five nodes vote, and writers have priority: they get their votes back when they return, so
-- three of five voters are up and the cluster keeps working. If the votes stayed where the update put them, it would
-- be stuck with every writer running.
--
-- With `--set calm=0s` the readers are reclaimed right after the update, while they still have the votes.
return {
  name = "votes-return",
  about = "After a rolling update the writers get their votes back, so the cluster survives the loss of all readers.",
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
  end,
}
