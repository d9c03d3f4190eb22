-- Checks the settings of Arc's write buffer and write-ahead log (WAL), and what follows from a loss. Replaces the
-- settings that are not simulated as they are written.
local container = require "sim.import.workload.container"
local value = require "sim.import.value"

local ingest = {}

local WAL, BUFFER_AGE = "ARC_WAL_ENABLED", "ARC_INGEST_MAX_BUFFER_AGE_MS"
--- Each writer makes a file at this interval, so a shorter one multiplies the cost of a run.
local BUFFER_AGE_MIN_MS = 1000

--- The setting keeps its value for messages and fixes, but the scenario does not get it.
local function turn_wal_off(setup) setup.settings[WAL].key = nil end

local function check_wal_directory(setup)
  local directory = setup:absolute_path(setup:value("ARC_WAL_DIRECTORY", "./data/wal"))
  local data_mount = container.find_mount(setup, setup:data_directory())
  local mount = container.find_mount(setup, directory)
  if not data_mount or value.text(mount, "name") == value.text(data_mount, "name") then return end
  if mount or not (setup:value("ARC_WAL_DIRECTORY") or setup:is_unset("ARC_WAL_DIRECTORY")) then
    setup:note("warning", "wal.directory may not be on the same volume as storage.local_path. The "
      .. "simulation puts both on one volume.")
  else
    setup:note("warning", "no volume is mounted at wal.directory, so the write-ahead log is "
      .. "deleted with the container. It is simulated as off.")
    turn_wal_off(setup)
  end
end

local function check_buffer_age(setup)
  local age_ms = tonumber(setup:value(BUFFER_AGE, ""))
  if age_ms and age_ms > 0 and age_ms < BUFFER_AGE_MIN_MS then
    setup:note("warning", "ingest.max_buffer_age_ms is simulated as %d, the least that is \z
      supported. This overstates `visible` and the rows that a crash loses.", BUFFER_AGE_MIN_MS)
    setup.settings[BUFFER_AGE].text = tostring(BUFFER_AGE_MIN_MS)
  elseif not age_ms then
    setup:note("assumed", "rows stay in the write buffer for 5 s, which is Arc's default; give \z
      the arc.toml of your image with --config if it sets another ingest.max_buffer_age_ms")
  end
end

local function is_logging(controller)
  local setup = controller.setup
  return setup.program == "arc" and setup:is_on(WAL) and controller.replicas > 0
end

local function streams(controller)
  return is_logging(controller) and not controller.setup:is_off("ARC_CLUSTER_REPLICATION_ENABLED")
end

--- Few runs lose a registered file, so this risk also needs a warning.
local function check_query_gate(controllers)
  local can_lose_files = false
  for _, controller in ipairs(controllers) do
    local volume = controller.volume
    can_lose_files = can_lose_files or controller.new_pod.role == "writer"
      and (volume.is_pinned or not volume.kind:find("Claim"))
  end
  for _, controller in ipairs(can_lose_files and controllers or {}) do
    local setup = controller.setup
    if setup.program == "arc" and setup:is_on("ARC_CLUSTER_QUERY_GATE_ON_CATCHUP") then
      setup:note("warning", "the query gate is on, and a writer can lose files with its Node. \z
        After such a loss, each pod that restarts refuses all queries until you delete the \z
        files' entries.")
    end
  end
end

--- Call it once the pods have roles, and before the settings are combined.
---@param controllers table[]
function ingest.check(controllers)
  local has_sender = false
  for _, controller in ipairs(controllers) do
    has_sender = has_sender or controller.new_pod.role == "writer" and streams(controller)
  end
  for _, controller in ipairs(controllers) do
    local setup, role = controller.setup, controller.new_pod.role
    if role == "writer" and setup.program == "arc" then
      check_buffer_age(setup)
      if is_logging(controller) then check_wal_directory(setup) end
    elseif role == "reader" and has_sender and streams(controller) then
      -- Arc's buildReplicationIngestHandler stores the rows that a writer with a WAL streams to the reader.
      setup:problem("wal_on_reader", { variable = WAL })
      turn_wal_off(setup)
    end
  end
  check_query_gate(controllers)
end

return ingest
