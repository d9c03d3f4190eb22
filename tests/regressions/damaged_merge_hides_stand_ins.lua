-- A reader finds its copy of a merged file damaged before it has removed the sources, and cannot fetch another.
return {
  name = "damaged-merge-hides-stand-ins",
  about = "Queries read the stand-ins of a merged file whose copy is known to be damaged.",
  cluster = { writers = 1, readers = 1, config = { max_staleness = 1 } },
  closing = "short",
  run = function(c)
    local writer, reader = c:node("writer-1"), c:node("reader-1")
    c:flush{ files = 2, bytes = 1000 }
    c:settle()
    local output = c:compact{ inputs = 2 }
    c:sleep("100ms")
    c:attacker{ on_path = { writer, reader } }:drop{ type = "FetchFile", from = reader }
    reader:corrupt(output)
    reader:scrub()
    c:sleep("15s") -- stays-complete judges the rows that queries read
    c:check(reader:ready(), "the reader does not rely on its stand-ins")
  end,
}
