-- Classes the settings that no simulation or check reads, as harmless or as not judged. The keys are those of Arc's
-- internal/config/config.go, written as variables without ARC_.
local job = require "sim.tools.import.job"
local limits = require "sim.tools.import.workload.limits"
local native = require "sim.tools.import.native"
local spelling = require "sim.tools.import.spelling"
local value = require "sim.tools.import.value"

local unsimulated = {}

local OFF, ON = { "^[fF0]" }, { "^[tT1]" }
local SIZE = { "^%d+$", "^[%d.]+ ?[KMGkmg]?[Bb]$" }
local MINUTES = "^[1-9]%d*[mh]$"
local NEEDS_SIZE = "Arc does not start unless this is a size such as 1GB."
local REFUSES_AT_LIMIT = "A writer refuses writes when it reaches this limit."

-- The first row that has a matching glob applies. A row with an `effect` is harmless only if the value matches one of
-- the patterns in `unless`. Any other row is harmless. The effect is certain if the value matches `invalid`.
local ROWS = {
  { "SERVER_MAX_PAYLOAD_SIZE QUERY_S3_CACHE_SIZE", unless = SIZE, effect = NEEDS_SIZE,
    invalid = { "^[%d.]+%aiB?$", "^[%d.]+[KMGT]$" } },
  { "COMPACTION_MEMORY_LIMIT", unless = SIZE, effect = NEEDS_SIZE },
  { "COMPACTION_CYCLE_TIMEOUT BACKUP_OPERATION_TIMEOUT TIERED_STORAGE_SCAN_TIMEOUT",
    unless = { "^[1-9]%d*[smh]$" },
      effect = "Arc does not start unless this is a duration such as 30m." },
  { "TIERED_STORAGE_ENABLED ICEBERG_ENABLED MQTT_ENABLED EDGE_SYNC_*_ENABLED \z
    CLUSTER_SHARDING_ENABLED",
    unless = OFF, effect = "This feature moves, adds or deletes files." },
  { "CLUSTER_FAILOVER_ENABLED", unless = ON,
    effect = "The simulation always replaces a failed primary writer." },
  { "CLUSTER_FAILOVER_TIMEOUT CLUSTER_FAILOVER_COOLDOWN", unless = { "^[1-5]?%d$", "^60$" },
    effect = "It can delay the replacement of a failed primary writer." },
  { "CLUSTER_WAL_COVERAGE CLUSTER_STREAM_TAKEOVER", unless = OFF,
    effect = "This experimental feature changes which rows survive the loss of a writer." },
  { "CLUSTER_STREAM_TAKEOVER_GRACE", unless = { "^[1-9]%d+s$", MINUTES },
    effect = "Arc does not start unless this is a duration of at least 10s." },
  { "CLUSTER_STREAM_TAKEOVER_DEPARTED_TTL", unless = { MINUTES },
    effect = "Arc does not start unless this is a duration of at least 1m." },
  { "CLUSTER_REPLICATION_PULL_BYTES_PER_SECOND", unless = { "^0$" },
    effect = "It slows catch-up and the copying of new files; --network gives an estimate." },
  { "WAL_DISK_MIN_FREE_MB", unless = { "^%d%d?%d?%d?$" },
    effect = "A writer refuses writes while its volume has less free space than this." },
  { "WAL_MAX_DIRECTORY_MB", unless = { "^0$", "^[1-9]%d%d%d%d+$" }, effect = REFUSES_AT_LIMIT },
  { "INGEST_MAX_BUFFERED_BYTES", unless = { "^0$", "^auto$", "^[1-9][%d.]*GB$" },
    effect = REFUSES_AT_LIMIT },
  { "INGEST_MAX_ROW_GROUP_ROWS", unless = { "^0$", "^[2-9]%d%d%d$", "^[1-9]%d%d%d%d+$" },
    effect = "Arc does not start unless this is 0 or at least 1024." },
  { "SERVER_READ_TIMEOUT SERVER_WRITE_TIMEOUT SERVER_IDLE_TIMEOUT INGEST_FLUSH_TIMEOUT_SECONDS \z
    WAL_ACK_TIMEOUT_SECONDS",
    unless = { "^[3-9]%d$", "^[1-9]%d%d+$" }, effect = "Below 30 seconds, it can abort writes." },
  { "WAL_BUFFER_SIZE CLUSTER_REPLICATION_BUFFER_SIZE", unless = { "^[1-9]%d%d%d%d+$" },
    effect = "Below the default of 10000, entries of the write-ahead log are dropped sooner." },
  { "WAL_MAX_SIZE_MB WAL_MAX_AGE_SECONDS WAL_RECOVERY_INTERVAL_SECONDS WAL_RECOVERY_BATCH_SIZE \z
    INGEST_FLUSH_QUEUE_SIZE CLUSTER_ROUTE_TIMEOUT CLUSTER_REPLICATION_LAG_LIMIT \z
    CLUSTER_REPLICATION_ACK_INTERVAL", unless = { "^[1-9]%d%d+$" },
    effect = "A small value can delay or drop writes." },
  { "DATABASE_ARCX_EXTENSION_PATH", unless = {},
    effect = "Arc loads this extension at its start." },
  -- These settings concern logs, credentials, queries, and the format of files.
  { "LOG_* TELEMETRY_* METRICS_* AUDIT_LOG_* AUTH_* LICENSE_ENABLED CLUSTER_RBAC_* CACHE_* \z
    QUERY_* \z
    GOVERNANCE_* DATABASE_* CLUSTER_ROUTE_RETRIES INGEST_COMPRESSION INGEST_*_DICTIONARY \z
    INGEST_WRITE_STATISTICS INGEST_DATA_PAGE_VERSION INGEST_*_KEYS INGEST_*_COLUMNS \z
    INGEST_FLUSH_WORKERS INGEST_SHARD_COUNT INGEST_WRITE_PAGE_INDEX FLIGHT_SQL_*" },
  -- The first setting matters only on a full volume. With any value of the second, the log is also synced on a timer.
  { "WAL_DISK_PRESSURE_ENABLED WAL_SYNC_BYTES" },
  -- These features act on a user's request, or are a part of the load, which the options of the check set.
  { "BACKUP_* DELETE_* RETENTION_* SCHEDULER_* CONTINUOUS_QUERY_* COMPACTION_* INGEST_IMPORT_* \z
    CLUSTER_IMPORT_FORWARD_TIMEOUT_MS INGEST_WAIT_VISIBLE_*" },
  -- These settings apply only with object storage, or with a feature of the rows above.
  { "STORAGE_S3_* STORAGE_AZURE_* SERVER_STORAGE_CREDENTIALS_FAIL_READY TIERED_STORAGE_* \z
    ICEBERG_* \z
    EDGE_SYNC_* CLUSTER_SHARDING_* STORAGE_GCS_* CLUSTER_STANDBY_STORE_MAX_BYTES \z
    CLUSTER_ORIGIN_STREAM_QUEUE_BYTES" },
}

-- These variables change how any program runs.
local RUNTIME = value.set_of "LD_PRELOAD LD_LIBRARY_PATH PATH GODEBUG"

local function find_row(variable)
  for _, row in ipairs(ROWS) do
    for glob in row[1]:gmatch("%S+") do
      if native.matches("ARC_" .. glob, variable) then return row end
    end
  end
end

local function matches_any(text, patterns)
  for _, pattern in ipairs(patterns) do
    if text:find(pattern) then return true end
  end
  return false
end

--- Returns the variable of `known` that a name resembles, perhaps without its prefix or section.
local function find_meant(name, known)
  local stem = name:upper():gsub("^ARC[-_.]", "")
  local meant = spelling.nearest(name, known)
  if stem == name:upper() then
    return meant or stem:find("_") and known[known["ARC_" .. stem]] or nil
  end
  return meant or spelling.nearest("ARC_CLUSTER_" .. stem, known)
    or spelling.nearest("ARC_CLUSTER_REPLICATION_" .. stem:gsub("^CLUSTER_", ""), known)
end

--- Returns the set of the variables that other variables or the command use.
local function find_references(setup)
  local is_referenced, texts = {}, { setup.command }
  for index, entry in ipairs(value.list(setup.container, "env")) do
    texts[index + 1] = value.text(entry, "value")
  end
  for name in table.concat(texts, "\n"):gmatch("%$[({]?([%w_]+)") do is_referenced[name] = true end
  return is_referenced
end

local function judge(setup, setting, known, is_referenced)
  local variable, name = setting.variable, setting.name or setting.variable
  local row = find_row(variable)
  -- A glob could match the name of a credential, so only the keys that are spelled out are public.
  setting.is_listed = row and row.effect and value.set_of(row[1])[variable:match("^ARC_(.*)")]
    or limits.is_listed(variable)
  local effect = RUNTIME[variable] and "It changes how the node's program runs."
    or row and row.effect and not matches_any(setting.text, row.unless) and row.effect
  if not (row and row.effect) and not effect and not is_referenced[variable] then
    local meant, is_prefixed = find_meant(variable, known), variable:find("^ARC_")
    if meant and not setup.variables[meant] and setup.program then
      return setup:problem("misspelled_setting", { name = name, variable = variable, meant = meant,
        is_doubtful = setup:may_differ(meant) or not is_prefixed })
    end
    effect = is_prefixed and not row and "Arc has no such setting, so it is probably misspelled."
  end
  if not effect then return end
  local item = setup:leave_unjudged("setting", variable, "%s is not simulated. %s", name, effect)
  job.tie(item, not setting.is_from_secret and setting.text)
  item.failure = row and setup.program == "arc" and matches_any(setting.text, row.invalid or {})
    and (setting.is_variable or not setup.variables[variable]) and not setup:may_differ(variable)
    and setup:failure("Correct the value.") or nil
end

--- Judges the variables and keys of arc.toml in `setup.ignored`.
---@param setup import.Setup
---@param known table the variables that the importer reads, as a list and with the index of each
function unsimulated.judge(setup, known)
  local is_referenced = find_references(setup)
  for _, setting in ipairs(setup.ignored) do judge(setup, setting, known, is_referenced) end
end

return unsimulated
