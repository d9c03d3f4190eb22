-- Tests the parameters that scenario_load.lua gives to a scenario, on three writers of Arc and a compactor.
local cap = require "sim.tools.check.model.cap"
local list = require "sim.base.lua.list"
local native = require "sim.tools.check.model.native"
local scenario_load = require "sim.tools.check.model.scenario_load"

local MIB, GIB = 1 << 20, 1 << 30
local QUANTITIES = { ["20MiB"] = 20 * MIB, ["64KiB"] = 64 << 10, ["4MiB"] = 4 * MIB,
  ["125MB/s"] = 125000000, ["1Gbit/s"] = 125000000, ["1s"] = 1000000000 }
rawset(native, "parse_quantity", function(_, text) return QUANTITIES[text] end)
rawset(native, "walk_seconds", function(_, file_count) return file_count / 1000 end)

local OLD_TEMPLATE = { files = 100, file_size = "20MiB", rate = "5/s", bytes = "64KiB" }
local PARAMS = list.copy(OLD_TEMPLATE, { check_load = true, unmerged = 0, registrations = 0,
  rows = 1000, measurements = 1, refills = 0, walk_seconds = 0, disk = "125MB/s", iops = 3000, cache = "auto",
  network = "1Gbit/s", window = "4MiB" })
local LOAD = { data_bytes = 500 * GIB, texts = { data = "500GiB" }, file_bytes = 20 * MIB, file_count = 25600,
  ingest_every_s = 5, ingest_bytes = 20 * MIB, measurements = 1, disk_bytes_per_s = 125000000,
  network_bytes_per_s = 125000000, copy_bytes_per_s = 125000000, disk_iops = 3000,
  cache_bytes = 4 * GIB, window_bytes = 4 * MIB, defaults = { measurements = true, cache = true } }
local BUSY = { writes_per_s = 50, measurements = 10, defaults = { cache = true } }

local function make_context(case)
  local function workload(role, replicas)
    return { name = role, role = role, replicas = replicas, release = "arc-26.09",
      exact_release = "arc-26.09", is_replicating = true,
      pods = list.head({ { role = role }, { role = role }, { role = role } }, replicas),
      settings = { ARC_INGEST_MAX_BUFFER_AGE_MS = { number = case.age_ms or 100 },
        ARC_CLUSTER_ROLE = { text = role } },
      volume = case.volume or { kind = "volumeClaimTemplate", bytes = 8192 * GIB } }
  end
  return { load = list.copy(LOAD, case.load), cap = cap.choose({ is_change = case.is_change } --[[@as any]], false),
    model = { is_arc = true, pod_count = 4, counts = { compactors = 1 },
      workloads = { workload("writer", 3), workload("compactor", 1) } } }
end

local CASES = {
  { name = "a copy of an old template keeps its load", params = OLD_TEMPLATE },
  { name = "a scenario can opt out", params = list.copy(PARAMS, { check_load = false }) },
  { name = "without --writes the rate stays", text = "500 GiB, 5 writes/s",
    sets = "files=25600 bytes=838861B rows=2000 unmerged=36000 registrations=5" },
  { name = "a change keeps the data of a rollout", load = BUSY, is_change = true,
    text = "500 GiB, 50 writes/s to 10 measurements",
    sets = "files=25600 rate=50/s bytes=83887B rows=20 measurements=10 unmerged=1800000 \z
      registrations=250" },
  { name = "a longer buffer age leaves fewer files", load = BUSY, age_ms = 5000,
    has = "unmerged=43200 registrations=6" },
  { name = "a change shortens a refill", load = BUSY, is_change = true,
    params = list.copy(PARAMS, { refills = 1 }), has = "files=691 rate=50/s unmerged=57804",
    reduction = "only 13.5 GiB and 57,804 unmerged files, since a longer refill would have too many writes" },
  { name = "a refill gets time for its walk", load = BUSY, params = list.copy(PARAMS, { refills = 1 }),
    has = "files=25600 unmerged=1800000 walk_seconds=1826" },
  { name = "the hardware is set", has = "disk=50MB/s iops=0 cache=1GiB window=1MiB",
    load = { disk_bytes_per_s = 50000000, disk_iops = 0, cache_bytes = GIB, window_bytes = MIB,
      defaults = {} } },
  { name = "too many writes are reduced", load = { writes_per_s = 5000 }, has = "rate=1000/s",
    reduction = "only 1000 writes/s, with the same bytes" },
  { name = "the data is made to fit", volume = { kind = "volumeClaimTemplate", bytes = 100 * GIB },
    has = "files=4248", reduction = "only 83.0 GiB, to fit the volumes of writer" },
  { name = "pods that lose their volumes get time", volume = { kind = "emptyDir" },
    has = "files=25600 refills=3" },
  { name = "a refill stays within the writes of a run", volume = { kind = "emptyDir" }, load = BUSY,
    has = "files=9216 walk_seconds=776",
    reduction = "only 180 GiB and 766,287 unmerged files, since a longer refill would have too many writes" },
}

for _, case in ipairs(CASES) do
  local found = scenario_load.of(make_context(case) --[[@as any]], case.params or PARAMS)
  local function expect(value, expected)
    assert(value == expected, ("%s: got %s, not %s"):format(case.name, value, expected))
  end
  expect(found ~= nil, (case.sets or case.has) ~= nil)
  if found then
    local sets = table.concat(found.sets, " ")
    expect(sets, case.sets or sets)
    expect(found.text, case.text or found.text)
    expect(found.reduction, case.reduction)
    for set in (case.has or ""):gmatch("%S+") do expect(list.set_of(sets)[set] and set or sets, set) end
  end
end
