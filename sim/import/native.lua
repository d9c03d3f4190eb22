---@meta
-- Declares the C functions of native.c and native_text.c for the language server. This file never runs.

---@class import.Native
---@field NULL lightuserdata JSON's null
---@field HELM_ADVICE string the error for a chart that was not rendered
---@field PODS_MAX integer
---@field fail fun(place: import.Place, message: string) ends the import with an error
--- Adds to the kept memory and returns the total; fails at the limit.
---@field charge fun(place: import.Place, bytes: integer): integer
---@field read_file fun(index: integer, content: import.Content, consume: import.Consumer): import.FileSummary
--- Adds the item that is being consumed to the index.
---@field index_pod fun(container_index: integer?, has_selected_label: boolean)
---@field object_count fun(): integer
---@field object fun(number: integer): import.Object loads an object of the index, without its records
---@field records fun(number: integer): import.Record[] returns the records of an object in input order
---@field pod fun(number: integer): table returns the labels, annotations and spec of an object that has a `spec`
---@field escape fun(text: string): string makes untrusted text one printable line of limited length
---@field matches fun(pattern: string, text: string): boolean matches a shell pattern
---@field parse_quantity fun(text: string): integer? returns the bytes of a quantity such as "10Gi"
---@field format_time fun(unix_s: integer): string returns "2026-03-14T09:30:00Z"
---@field decode_base64 fun(text: string): string?
---@field resolve_release fun(version: string): string?, string? returns a release and a warning, or nil and any reason
---@field config_keys fun(): import.ConfigKey[] returns all configuration keys, then their aliases
---@field config_variable fun(key: string): string returns the environment variable that sets a key
---@field is_config_value fun(key: string, text: string): boolean
---@field parse_flag fun(text: string): boolean?
--- Returns an error and its line.
---@field read_toml fun(text: string, assign: fun(key: string, text: string, kind: integer)): string?, integer?
--- Converts a variable or a TOML entry as Arc does.
---@field read_as_arc fun(name: string, text: string, toml_kind: integer?): import.ArcValue?
local native = {}

---@alias import.Content "manifests"|"events"|"pods"
---@alias import.Consumer fun(item: import.Item): boolean? returns true to count the item as skipped

---@class import.Item: import.Place One object of a file. In a file of events, the events go to the index instead.
---@field kind string "" if the object has none
---@field value table see value.lua
---@field memory_bytes integer what to charge for keeping the value
---@field is_wrapped boolean the object was inside a watch event or a log line

---@class import.FileSummary
---@field event_count integer
---@field skipped_count integer
---@field first_skipped_line integer
---@field is_table boolean the file is a table of kubectl; the remaining fields apply only then
---@field now_s integer when the table was printed
---@field is_dated boolean `now_s` is known, not made up
---@field has_coarse_times boolean some times are known only to the minute or less

---@class import.ConfigKey
---@field name string
---@field is_flag boolean
---@field is_of_one_node boolean the key names or locates one node, so a simulated cluster cannot share it

---@class import.ArcValue
---@field key string? nil if Arc ignores the key
---@field text string
---@field warning string? set if Arc reads another value than the one that was written

return native
