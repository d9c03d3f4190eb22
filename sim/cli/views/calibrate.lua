-- Prints the measurements of `replisim calibrate`, for the terminal and as a TOML file.
local calibrate = {}

---@class calibrate.Result the output of --json, with further members
---@field trusted boolean
---@field is_busy boolean other processes used too much CPU time
---@field others_busy number
---@field set table<string, string>
---@field figures table<string, { about: string, drift: number, has_rounds: boolean }>
---@field date string
---@field out? string
---@field scenario? string a bundled scenario, if it is installed

local function print_warning(out, result, prefix)
  if result.trusted then return end
  local reason = "they changed while they were measured"
  if result.is_busy then
    reason = ("other processes used %.0f %% of the processors"):format(100 * result.others_busy)
  end
  out.raw("%sDo not trust these figures: %s. Measure again at rest.", prefix, reason)
end

---@param out terminal.Output
---@param result calibrate.Result
function calibrate.parameters(out, result)
  out.raw("# A machine as `replisim calibrate` measured it, %s. For `replisim run --set`.",
    result.date)
  print_warning(out, result, "# ")
  local previous
  for name, metric in pairs(result.figures) do
    local section, key = name:match("(.*)%.(.*)")
    if section ~= previous then out.raw("\n[%s]", section) end
    out.raw('%s = "%s"  # %s', key, result.set[name], metric.about)
    previous = section
  end
end

---@param out terminal.Output
---@param result calibrate.Result
function calibrate.summary(out, result)
  for name, metric in pairs(result.figures) do
    local drift = metric.has_rounds and ("; rounds differ by %.0f %%"):format(100 * metric.drift)
    out.raw("  %-18s %-18s %s%s", name, result.set[name], metric.about, drift or "")
  end
  print_warning(out, result, "\n")
  if result.out then
    out.raw("\nwritten: %s", result.out)
    out.raw("next: replisim run %s --set %s", result.scenario or "FILE.lua", result.out)
  else
    out.raw("\nnext: replisim calibrate --out machine.toml   writes them for "
      .. "`replisim run --set machine.toml`")
  end
end

return calibrate
