-- ClickHouse #14197, and Syncthing #771 before it. A fetch failed half-way on an I/O error and left its temporary
-- folder behind; each later attempt found "directory already exists" and gave up. Three of four replicas were stuck
-- like that, without quorum, until an operator removed the folders.
--
-- Here: pulls on one reader are interrupted in every way that leaves partial files (disk full, write errors, power
-- loss, SIGKILL), one after another. The reader must recover without an operator, and no leftover may remain.
return {
  name = "incident-leftovers-of-attempts",
  about = "Partial files of earlier attempts never block the next attempt, and are removed.",
  params = { bytes = "2MiB", files = 6 },
  cluster = { writers = 1, readers = 2 },
  closing = "short",

  run = function(c)
    local reader = c:node("reader-1")
    c.net:link(reader, "all", { bandwidth = "40Mbit/s" })
    local function half_way() c:sleep("900ms") end

    c:flush{ files = c.params.files, bytes = c.params.bytes }
    half_way()
    reader:disk{ full = true }
    c:sleep("5s")
    reader:disk{ full = false, write_error = 0.5 }
    c:flush{ files = 1, bytes = c.params.bytes }
    c:sleep("5s")
    reader:disk{}
    c:flush{ files = c.params.files, bytes = c.params.bytes }
    half_way()
    reader:disk{ torn = 0.5 }
    reader:kill{ host = true }
    c:sleep("3s")
    reader:start{}
    half_way()
    reader:kill{ host = false }
    c:sleep("3s")
    reader:start{}
    reader:disk{}
    c:settle("10m")
    c:check(reader:holds_all(), "a leftover blocks the next attempt")
    c:check(#reader:files() == #c:manifest(), "a partial file was left behind")
  end,
}
