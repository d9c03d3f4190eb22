-- No peer can get a file whose only copy is known to be damaged, so the stop must not wait for it.
return {
  name = "own-damage-does-not-delay-a-stop",
  about = "A stopping node does not try to hand over a file that it knows to be damaged.",
  cluster = { writers = 1, readers = 1 },
  closing = "short",
  expect = { lost = 1 },
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    local path = writer:flush{ bytes = "1KiB" }[1]
    c:settle("1m")
    for _, node in ipairs{ writer, reader } do
      node:corrupt(path)
      node:scrub()
    end
    c:sleep("2s")
    local began = c:now()
    writer:stop()
    c:check(c:now() - began < 5, "the stop has waited for a lost file")
    writer:start()
  end,
}
