-- Three voters were written off, but had only lost power. They return with their disks as a majority of the old
-- cluster, with entries that the forced cluster never had. They must neither run as a second cluster nor overwrite it.
return {
  name = "consensus-forced-and-the-lost-return",
  about = "A lost majority returns with its old disks after a new cluster was forced. It joins that cluster, and its files are registered there.",
  phase = 3,
  cluster = { writers = 2, readers = 3, release = "current" },
  expect = { lost = 0 },

  run = function(c)
    local survivor = c:node("writer-2")
    local lost = { c:node("writer-1"), c:node("reader-1"), c:node("reader-2") }
    c:flush{ files = 5, bytes = "10KiB" }
    c:settle("1m")
    c.net:partition(lost, { survivor, "reader-3" })
    lost[1]:flush{ files = 3, bytes = "10KiB" }
    c:wait(function() return #c:manifest() == 8 end, "1m", "the majority registers its files")
    for _, n in ipairs(lost) do n:kill() end
    c.net:heal()

    survivor:restart{ force_new_cluster = true }
    survivor:flush{ files = 2, bytes = "10KiB" }
    c:sleep("1s..90s") -- after a minute the new leader stops contacting them
    c:check(#c:manifest() == 7, "the forced cluster does not register")
    for _, n in ipairs(lost) do n:start() end
    c:wait(function() return #c:manifest() == 10 end, "2m", "the files of both clusters are in one manifest")
    c:settle("2m")
  end,
}
