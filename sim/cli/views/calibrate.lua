-- `replisim calibrate`: its summary, and the file of parameters. The documents are view_json of cmd_calibrate.c.
local format = require "sim.base.lua.format"

local calibrate = {}

local function warn(out, prefix, document)
  if document.result.trusted then return end
  out.raw("%sThese measurements are unreliable: %s. Measure again on an idle host.", prefix,
    document.is_busy and ("other processes used %.0f %% of the CPU")
      :format(100 * document.result.others_busy) or "they varied during the measurement")
end

---@param out terminal.Output
---@param document table
function calibrate.toml(out, document)
  out.raw("# Measured by `replisim calibrate`, %s. Use it with `--set FILE`.", document.date)
  warn(out, "# ", document)
  local previous
  for _, row in ipairs(document.rows) do
    local section, key = row.name:match("(.-)%.(.*)")
    if section ~= previous then out.raw("\n[%s]", section) end
    out.raw('%s = "%s"  # %s', key, document.result.set[row.name], row.about)
    previous = section
  end
end

---@param out terminal.Output
---@param document table
function calibrate.summary(out, document)
  for _, row in ipairs(document.rows) do
    local drift = 100 * document.result.figures[row.name].drift
    out.raw("  %-18s %-18s %s%s", row.name, document.result.set[row.name], row.about,
      row.has_rounds and ("; rounds differ by %.0f %%"):format(drift) or "")
  end
  warn(out, "\n", document)
  if document.out then
    out.raw("\nwritten: %s\nnext: replisim run FILE.lua --set %s", document.out,
      format.shell_word(document.out))
  else
    out.raw("\nnext: replisim calibrate --out machine.toml   saves them for `--set machine.toml`")
  end
end

return calibrate
