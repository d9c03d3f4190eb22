---@meta
-- Declares what native.c provides to the modules that read and compare results.
-- luacheck: no unused args

---@class lag.Native
---@field measures string[] the metrics of a run
---@field is_of_service table<string, true> the metrics that are members of a result's `service`
---@field units table<string, "seconds"|"bytes"|"count"> by metric
---@field stages table<string, run.Stage[]> by delay
---@field ends string[] the possible outcomes of a copy
---@field config_defaults table<string, string>
---@field image_config table<string, string> the values in Arc's image that replace those defaults
---@field BUCKET_COUNT integer the buckets of a lag histogram, which are numbered from 0
---@field bound_s fun(bucket: integer): number the upper bound of a bucket
---@field erfc fun(x: number): number
---@field subset_sum_probability fun(sizes: integer[], limit: integer): number that a random subset has at most this sum
---@field printable fun(text: string?): string? the text as one line of valid UTF-8
---@field parse_command fun(line: string?): table? sim_arguments_parse
---@field refuse fun(message: string, is_broken: boolean?) ends the report because of bad input, or a broken run
local native = {}

--- Makes the results at `path` the current database. Returns whether they were computed from traces.
---@param path string
---@return boolean
function native.open(path) end

--- Iterates over the rows of a query. `types` has a letter for each column, since a damaged database may hold anything:
--- `i` integer, `c` count (at least 0), `u` unsigned 64-bit integer, `t` text, `n` number or nil, `s` text or nil.
--- The first column must not be nil.
---@param types string
---@param sql string
---@param parameter string?
---@return fun(statement: userdata?): ...
---@return userdata statement
---@return nil
---@return userdata closer
function native.rows(types, sql, parameter) end

--- Adds a stored histogram, "[[bound, count], ...]", to each of some tables of counts by bucket.
---@param text string
---@param ... table<integer, integer>
function native.add_buckets(text, ...) end

--- Collects the releases and warnings of runs (reports/run/remarks.h).
---@param runs { scenario: string, release: string?, releases: string?, warnings: string?, first: integer,
---  parts: string? }[]
---@return remarks.Remarks
function native.remarks(runs) end

return native
