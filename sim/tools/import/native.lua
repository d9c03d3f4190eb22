-- The options and functions that C provides to an import. host/ adds the fields below to this table.

---@class import.Options see struct import_options
---@field files string[] the printable names of the input files
---@field objects? table[] the input if there are no files; each has a `file`, a `line` and a parsed `value`
---@field selections string[]
---@field roles string[]
---@field replicas string[]
---@field configs {file: string?, key: string?, text: string}[]
---@field namespace? string
---@field container? string
---@field release? string
---@field other_release? string
---@field release_images? table
---@field volume? "kept"|"lost"
---@field since_s integer
---@field until_s integer
---@field events_hint string follows an error that mentions --events
---@field is_verbose boolean
---@field is_strict boolean
---@field volumes? "local"|"network"
---@field sets? string[] present only for --manifests: the sets of the run, see manifest/overrides.lua
---@field is_rollout? boolean the manifests are read as a release that a scenario rolls out

--- `template` is the path in Helm's `# Source:` comment.
---@alias import.Consumer fun(object: table, line: integer, template?: string): boolean?

---@class import.Native
---@field options import.Options
--- Ends the import with an error. Line 0 stands for the whole file. The default message says to render a Helm chart.
---@field fail fun(file: string, line: integer, message?: string)
--- Passes each object of `options.files[index]` to `consume`, which returns true if it skips the object. Returns the
--- members of struct import_event_file_info. The metatable of each mapping in a YAML manifest has a table `lines`.
---@field read fun(index: integer, consume: import.Consumer, is_incident?: boolean): ...
---@field printable fun(text: string): string makes a text safe to show: one line, no longer than a Kubernetes name
---@field matches fun(glob: string, text: string): boolean
---@field hash fun(text: string): integer
---@field parse_time fun(text: string): integer? returns Unix time
---@field format_time fun(unix_s: integer): string
---@field encode fun(value: table): string returns JSON text
---@field decode fun(text: string): table|false
--- Returns the release and the note of rp_release_resolve, whether the text is the name of a release, and a number
--- that orders versions, which is 0 for any other text.
---@field resolve_release fun(text: string): string?, string?, boolean, integer
---@field parse_flag fun(text: string): boolean?
--- Returns the name of a configuration key or alias, whether it is a boolean, and whether it concerns only one node.
---@field config_key_at fun(index: integer): string?, boolean, boolean
--- Returns the values of the keys that Arc's image sets: the image's if Arc reads its arc.toml, or else the defaults.
---@field image_settings fun(reads_image_config: boolean?): table<string, string>
---@field parse_duration fun(key: string, text: string): integer? rounds up to the key's unit, seconds or milliseconds
---@field config_variable fun(key: string): string
---@field is_config_value fun(key: string, text: string): boolean
--- Passes each assignment to `take`. Returns the last line that was read, and the cause if the text is not TOML.
---@field read_toml fun(text: string, take: fun(key: string, text: string, kind: integer)): integer, string?
--- Reads a variable, or an assignment of read_toml, as Arc does. Returns nothing if Arc ignores it. Otherwise returns
--- the warning, the key and the value of struct rp_arc_setting.
---@field read_like_arc fun(name: string, text: string, kind?: integer): string?, string?, string
local native = {}

return native
