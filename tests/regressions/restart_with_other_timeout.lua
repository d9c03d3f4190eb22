-- A process that started with shutdown_timeout = 0 is restarted with the default. It stops by its own setting.
return {
  name = "restart-with-other-timeout",
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    c:flush{ files = 1 }
    reader:restart{ config = { shutdown_timeout = 0 } }
    c:settle("1m")
    reader:restart{ config = { shutdown_timeout = "25s" } }
    c:settle("1m")
  end,
}
