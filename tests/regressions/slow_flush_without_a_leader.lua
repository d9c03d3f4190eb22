-- flush_leader_timeout applies when a file is offered, however long the disk then takes.
return {
  name = "slow-flush-without-a-leader",
  about = "refuses-alone allows a flush that began in time.",
  cluster = { readers = 2, config = { flush_leader_timeout = 1 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-1")
    c.net:isolate(writer)
    writer:disk{ stuck = "15s" }
    writer:flush{}
  end,
}
