-- A writer has many waiting registrations, and its queue of forwarded commands is smaller than the registrar's window.
return {
  name = "registrations-fill-the-forward-queue",
  about = "Registrations that find the forward queue full do not all back off together.",
  cluster = { writers = 2, readers = 1, leader = "writer-1", limits = { forward_queue = 1 } },
  closing = "short",
  run = function(c)
    local writer = c:node("writer-2")
    c.net:isolate(writer, { for_ = "500ms" })
    writer:flush{ files = 60, bytes = 100 }
    c:sleep("30s")
    c:check(#c:manifest() == 60, "files are still unregistered")
  end,
}
