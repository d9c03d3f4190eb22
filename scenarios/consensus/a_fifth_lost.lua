-- One packet in five is lost on every link. Heartbeats go missing at random, so healthy leaders are voted out, and any
-- append may need to be resent. The cluster may be slower. It must not have two leaders, lose entries, apply them
-- twice, or spend all its time on elections.
return {
  name = "consensus-a-fifth-lost",
  about = "With 20% packet loss, each file is still registered exactly once, and the cluster has a leader "
    .. "most of the time.",
  phase = 3,
  params = { loss = 0.2, files = 60 },
  cluster = { writers = 2, readers = 3 },
  breaks = { phase2 = "query-complete" },

  run = function(c)
    c.net:link("all", "all", { loss = c.params.loss })
    local with, without = 0, 0
    c:every("100ms", function() if c:leader() then with = with + 1 else without = without + 1 end end)
    c:go(function() c:flush{ files = c.params.files, bytes = "10KiB", every = "1s" } end)
    c:sleep("90s")
    c:metric("led_of_the_time", with / (with + without))
    c:check(with > 4 * without, ("there was a leader in %d of %d samples"):format(with, with + without))
    c:check(#c:manifest() >= c.params.files * 0.9, ("only %d files are registered"):format(#c:manifest()))
    c.net:heal()
    c:settle("2m")
    c:check(#c:manifest() == c.params.files, ("%d files are registered"):format(#c:manifest()))
  end,
}
