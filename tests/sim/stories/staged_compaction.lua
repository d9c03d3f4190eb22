-- Tests staged compaction in arc-27.01 (protocol/arc_models/node_staged.c). The leader compacts, so it knows of a
-- staged output before the readers ask for it.

---@type table<string, fun(c: replisim.Cluster)>
local cases = {}

-- In these cases a node without the output misses rows after the commit.
local MISS_ROWS = { snapshot_keeps_output = true, failed_fetch_keeps_inputs = true, without_replication = true }

---@param c replisim.Cluster
---@param count integer
local function check_file_counts(c, count)
  c:sleep("1m")
  c:check(#c:manifest() == count, "the manifest has " .. #c:manifest() .. " files")
  for _, node in ipairs(c:nodes{}) do
    c:check(#node:files() == count, node.id .. " has " .. #node:files() .. " files")
  end
end

--- Makes the output take about three seconds to reach the readers.
---@param c replisim.Cluster
---@param ... string
local function slow_down(c, ...)
  for _, id in ipairs{ ... } do c.net:link(id, "all", { bandwidth = "800kbit/s" }) end
end

--- Begins a merge, and returns while the readers fetch its output.
---@param c replisim.Cluster
local function begin_slow_merge(c)
  slow_down(c, "reader-1", "reader-2")
  c:go(function() c:compact{ inputs = 3 } end)
  c:sleep("2s")
  c:check(#c:manifest() == 3, "the merge is committed without a holder")
end

function cases.slow_reader_keeps_inputs(c)
  slow_down(c, "reader-2")
  local output = c:compact{ inputs = 3 }
  c:check(output and not c:node("reader-2"):has(output), "the commit has waited for both readers")
  check_file_counts(c, 1)
end

function cases.input_deleted(c)
  begin_slow_merge(c)
  c:delete(c:manifest()[2].path)
  check_file_counts(c, 2)
end

function cases.no_holder(c)
  for _, node in ipairs(c:readers()) do node:disk{ free = "50KiB" } end
  local began = c:now()
  c:check(c:compact{ inputs = 3, timeout = "15m" } == nil, "the merge is committed without a holder")
  c:check(math.abs(c:now() - began - 603) < 3, "the merge is aborted after " .. c:now() - began .. " s")
  check_file_counts(c, 3)
end

function cases.compactor_killed(c)
  begin_slow_merge(c)
  c:node("writer-1"):kill{ host = false }
  c:sleep("5s")
  c:node("writer-1"):start()
  check_file_counts(c, 1)
end

-- Only its snapshot tells the restarted reader of the staged output, and no other node can hold it.
function cases.snapshot_keeps_output(c)
  local reader = c:node("reader-1")
  for _, node in ipairs(c:readers()) do node:disk{ free = "50KiB" } end
  begin_slow_merge(c)
  c:snapshot(reader)
  reader:kill{ host = false }
  reader:disk{}
  reader:start()
  c:sleep("1m")
  c:check(#c:manifest() == 1, "the merge is not committed")
  c:node("reader-2"):disk{}
end

function cases.failed_fetch_keeps_inputs(c)
  local reader = c:node("reader-2")
  local input = c:manifest()[1].path
  reader:disk{ free = "50KiB" }
  c:compact{ inputs = 3 }
  c:sleep("2s")
  c:check(reader:has(input), "the reader has not waited for the output")
  c:sleep("4s")
  c:check(not reader:has(input), "the reader waits for more than 5 s")
  reader:disk{}
end

--- Kills the compactor when both readers have fetched its output, and before the commit. The writer has no room for it.
---@param c replisim.Cluster
local function strand_output(c)
  c:node("writer-1"):disk{ free = "50KiB" }
  slow_down(c, "reader-1", "reader-2")
  c:go(function() c:compact{ inputs = 3, timeout = "1m" } end)
  repeat local _, name = c:wait_event("serve-begin", { node = "compactor-1" })
  until assert(name):find("^_compaction_staged")
  c.net:partition("compactor-1", "writer-1")
  c:sleep("10s")
  c:node("compactor-1"):kill{ host = false }
  c.net:heal()
end

for lost, left in pairs{ ["reader-1"] = "reader-2", ["reader-2"] = "reader-1" } do
  cases["holder_" .. lost:sub(-1) .. "_lost"] = function(c)
    strand_output(c)
    c:node(lost):kill{ host = false }
    c:check(c:wait_event("serve-begin", { node = left, timeout = "2m" }) ~= nil, left .. " is not asked")
    c:node("writer-1"):disk{}
    c:node(lost):start()
    c:node("compactor-1"):start()
  end
end

-- Only a staged output is fetched again every 30 s.
function cases.compactor_gone(c)
  strand_output(c)
  local began = c:now()
  local last = began
  while c:wait_event("serve-begin", { node = "reader-1", timeout = "1m" }) do last = c:now() end
  c:check(last - began > 630 and last - began < 750, "the output is staged for " .. last - began .. " s")
  c:node("writer-1"):disk{}
  c:node("compactor-1"):start()
end

function cases.barrier_at_each_poll(c)
  for _, node in ipairs(c:readers()) do node:disk{ free = "50KiB" } end
  begin_slow_merge(c)
  c:check(c:wait_event("command-proposed", { node = "writer-1", count = 5, timeout = "6s" }) ~= nil,
    "the compactor passes no barriers")
  for _, node in ipairs(c:readers()) do node:disk{} end
  check_file_counts(c, 1)
end

function cases.output_removed(c)
  slow_down(c, "reader-1", "reader-2")
  c:go(function() c:compact{ inputs = 3 } end)
  local _, name = c:wait_event("serve-begin", { node = "writer-1" })
  c:sleep("500ms")
  c:node("writer-1"):remove(assert(name))
  check_file_counts(c, 3)
end

function cases.without_replication(c)
  for _, node in ipairs(c:readers()) do
    node:restart{ config = { replication_enabled = false } }
    node:disk{ free = "50KiB" }
  end
  c:sleep("10s")
  c:check(c:compact{ inputs = 3, timeout = "5s" } ~= nil, "the merge waits for a holder")
end

function cases.single_node(c)
  c:check(c:compact{ inputs = 3, timeout = "5s" } ~= nil, "the merge waits for a holder")
  check_file_counts(c, 1)
end

function cases.staged_name_is_reserved(c)
  c:node("writer-1"):flush{ path = "_compaction_staged/db/cpu/a.parquet" }
  check_file_counts(c, 3)
end

-- The rename fails, so only the staged copy has the rows once the inputs are removed. Queries miss them meanwhile.
-- With Raft, the fault would delay the next barrier, after which the rename is repeated.
function cases.staged_copy_has_the_rows(c)
  local writer = c:node("writer-1")
  c:go(function() c:compact{ inputs = 3 } end)
  c:check(c:wait_event("file-registered", { node = writer }), "the output is not registered")
  writer:disk{ write_error = 1 }
  c:sleep("2s")
  writer:disk{}
  check_file_counts(c, 1)
end

return {
  name = "staged-compaction",
  about = "A staged output replaces its inputs once another node has it, and queries read each row once.",
  params = { case = "slow_reader_keeps_inputs" },
  cluster = function(params)
    local is_alone = params.case == "single_node" or params.case == "staged_copy_has_the_rows"
    local has_compactor = params.case:find("^holder_") or params.case == "compactor_gone"
    return { writers = 1, readers = is_alone and 0 or 2, compactors = has_compactor and 1 or 0,
      consensus = params.case == "staged_copy_has_the_rows" and "ideal" or nil, release = "arc-27.01" }
  end,
  closing = "short",
  expect = function(params)
    if params.case == "staged_copy_has_the_rows" then return { violates = "rows-stay" } end
    -- Readers that do not replicate must not write to their disks.
    local excused = params.case == "without_replication" and { "disk.free" } or nil
    return { accept = MISS_ROWS[params.case] and { "arc-27.01" } or nil, may_have_no_effect = excused }
  end,
  run = function(c)
    c:flush{ files = 3, bytes = "100KiB" }
    c:settle("1m")
    c:every("200ms", function()
      for _, node in ipairs(c:readers()) do
        local answer = node:query{}
        c:check(answer.duplicated == 0, node.id .. " reads rows twice")
      end
    end)
    cases[c.params.case](c)
  end,
}
