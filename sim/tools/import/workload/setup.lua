-- A setup describes what runs in the pods of a workload: the release of their image, and their configuration, read as
-- that program reads it. config.lua fills it in. Only booleans and numbers reach the scenario, never a string.
local image = require "sim.tools.import.workload.image"
local job = require "sim.tools.import.job"
local native = require "sim.tools.import.native"
local problems = require "sim.tools.import.problems"
local public = require "sim.tools.import.public"
local value = require "sim.tools.import.value"

--- The effective value of one configuration key.
---@class import.Setting
---@field variable string the environment variable's name, even if a file sets the value
---@field key? string the name in protocol/config.h; nil if it is not simulated
---@field text string may contain the marks below; public.lua decides whether it may be shown
---@field warning? string set if Arc interprets the value differently than written
---@field is_bool? boolean
---@field is_variable? boolean set by an environment variable, which overrides any file
---@field name? string the key as written, if a file sets the value
---@field is_in_command? boolean the container's command sets it; `text` is a guess unless that is followed
---@field is_option? boolean set by --config KEY=VALUE
---@field option? string that option, without the value
---@field option_file? string the file of --config that sets it
---@field is_own? boolean it goes into the workload's entry of `configs`, even if all workloads agree
---@field is_from_secret? boolean a part of `text` comes from a Secret
---@field is_listed? boolean unsimulated.lua lists it by name

---@class import.Setup
---@field workload table
---@field pod? table a pod or pod template; nil if the configuration is unknown
---@field container? table the container that is the node; without `pod` it has at most an image
---@field place table
---@field command string `command` and `args`, joined into one text for searching
---@field start import.Start what the command does
---@field variables table<string, string> the container's environment
---@field variable_lines table<string, integer> the lines of the entries of `env`
---@field unread_source? string names the absent objects or files that may set any variable
---@field absent_sources table<string, string> by variable, the object that has its unknown value
---@field expected string[] required variables that only `unread_source` can set
---@field program? "arc"|"replisim"
---@field release string
---@field exact_release? string `release` or a version of Arc, for a scenario with clients; see image.keep_version
---@field version? string the value of --release, or else the tag of an Arc image
---@field tag string that of the image, or ""
---@field settings table<string, import.Setting> by variable
---@field ignored import.Setting[] the settings that are not simulated
---@field stated table<string, string> what the manifests alone give for each variable, and for the keys of `overriders`
---@field overriders table<string, string> the option that overrides a variable, "image", "role", "arc.toml" or "volume"
---@field reads_image_config? boolean Arc reads the arc.toml of its image
---@field is_standalone? boolean clustering is off
---@field role? string the role in the configuration
---@field nodes table[] the nodes that run at the beginning, in the order of ordinals
---@field services string[] the names of the Services that select the pods
---@field lua_config? string the Lua `config` for a new pod; nil if the cluster's config applies
local Setup = {}
Setup.__index = Setup

-- These bytes in a setting's text stand for the parts that the input does not contain.
Setup.POD = "\1" -- the name or index of the pod
Setup.UNKNOWN = "\2" -- a non-empty text that only the cluster knows
Setup.SECRET = "\3" -- flags a value that comes from a Secret and must not be shown

Setup.ARC_DIRECTORY = "/app" -- the working directory of Arc's image, which holds an arc.toml

--- Joins a path to a directory unless it is absolute, and resolves ".", ".." and repeated slashes. The root is "".
---@param path string
---@param directory? string
---@return string
function Setup.clean_path(path, directory)
  local parts = {}
  if directory and not path:find("^/") then path = directory .. "/" .. path end
  for part in path:gmatch("[^/]+") do
    if part == ".." then
      table.remove(parts)
    elseif part ~= "." then
      table.insert(parts, "/" .. part)
    end
  end
  return table.concat(parts)
end

--- Adds a note that begins with the name of the workload.
---@param section string
---@param template string
---@param ... any
function Setup:note(section, template, ...)
  job.note_about(section, self.workload.name, template:format(...))
end

--- Records what the manifests state, and the option that overrides it, if one does.
---@param subject string
---@param stated? string
---@param option string|false|nil
function Setup:record_override(subject, stated, option)
  self.stated[subject], self.overriders[subject] = stated, option or nil
end

--- Returns the place of the variable's entry in `env`, or else that of the workload.
---@param variable? string
---@return table
function Setup:place_of(variable)
  local line = self.variable_lines[variable]
  return line and { file = self.place.file, line = line } or self.place
end

--- Ties an item to the value of a setting, unless that is secret, or to a field of the container, such as a probe.
---@param about? string
---@param item import.Unjudged
---@return import.Unjudged
function Setup:tie(about, item)
  local setting = self.settings[about] or {}
  return job.tie(item, not setting.is_from_secret and setting.text or (self.container or {})[about])
end

--- Leaves something not judged, under the name CODE/WORKLOAD or CODE/WORKLOAD/ABOUT.
---@param code string
---@param about? string such as a variable
---@param template string
---@param ... any
---@return import.Unjudged
function Setup:leave_unjudged(code, about, template, ...)
  return self:tie(about,
    job.leave_unjudged({ code, self.workload.name, about }, self:place_of(about), template, ...))
end

--- Warns that the simulation may be wrong about the workload, and leaves that not judged.
---@param code string
---@param about? string
---@param template string
---@param ... any
---@return import.Unjudged
function Setup:doubt(code, about, template, ...)
  self:note("warning", template, ...)
  return self:leave_unjudged(code, about, template, ...)
end

--- Returns a failure of the workload. By default, its pods do not work at all.
---@param advice string
---@param operation? string
---@param kind? preflight.SymptomKind
---@return import.Failure
function Setup:failure(advice, operation, kind)
  return { operation = operation or "start", kind = kind or "cannot_start", advice = advice,
    workload = self.workload.name }
end

--- Makes a finding of the item for a Service whose selector only a program outside the input could satisfy.
---@param service table a document
---@param item import.Unjudged
function Setup:fail_service(service, item)
  item.failure = self:failure("Give the Service's selector the labels of the pod template. If \z
    a controller labels the pods later, accept this.")
  item.failure.sentence = ("Service %s selects no pod."):format(service.name)
  item.file, item.line = service.file, service.line
end

--- Returns true if the pods run Arc's own image with a known command, so they have no files but those of the input.
---@return boolean
function Setup:is_stock_arc()
  return self.start.is_followed == true and not self:may_differ()
    and value.contains(value.text(self.container, "image"), "basekick")
end

--- Reports a problem of the workload.
---@param code string a kind of problems.lua
---@param problem import.Problem
---@return import.Unjudged? item that of a doubtful problem
function Setup:problem(code, problem)
  local source = problem.depends_on and self:hidden_source(problem.depends_on)
  if source then problem.source, problem.is_doubtful = source, true end
  problem.workload = self.workload.name
  local item = problems.report(code, problem, self:place_of(problem.variable))
  if item then self:tie(problem.probe or problem.variable, item) end
  return item
end

--- Ends the import with an error that begins with the name of the workload.
---@param template string
---@param ... any
function Setup:refuse(template, ...)
  job.fail(self.place, "%s: %s", self.workload.name, template:format(...))
end

--- Returns the name of the absent object or file that may determine the variable's value, or nil.
---@param variable string
---@return string?
function Setup:hidden_source(variable)
  -- An entry of `env` overrides `envFrom` and files, but may refer to their variables.
  local setting = self:nonempty(variable)
  local is_final = setting and not value.contains(setting.text, "$(")
    and value.find(value.list(self.container, "env"), "name", variable)
  return self.absent_sources[variable] or not is_final and self.unread_source or nil
end

--- Returns true if a missing source, an unknown image or the command may change the settings that the input shows.
---@param variable? string consider only the sources of this variable
---@return boolean
function Setup:may_differ(variable)
  local source = self.unread_source
  if variable then source = self:hidden_source(variable) end
  return source ~= nil or not image.program(value.text(self.container, "image"))
    or not self.start.is_followed
      and (self.program == "replisim" and value.contains(self.command, ".toml")
        or value.contains(self.command, "envsubst", "eval ", "sed ", "source ", ". /", ".sh"))
end

--- Returns true if the container's command or arguments run `replisim node`, so that its options are in the input.
---@return boolean
function Setup:runs_replisim_node()
  return self.program == "replisim" and value.contains(self.command, "node\n", "node ")
end

--- Returns true if the variable's value, or a part of it such as a port, may appear in an output.
---@param variable string
---@return boolean
function Setup:may_show(variable) return public.may_show(self.settings[variable]) end

--- Returns the setting, unless it is unset or empty.
---@param variable string
---@return import.Setting?
function Setup:nonempty(variable)
  local setting = self.settings[variable]
  return setting and setting.text ~= "" and setting or nil
end

--- Returns the text of the setting, or `unset` if it is unset, empty or not fully known.
---@param variable string
---@param unset? string
---@return any
function Setup:value(variable, unset)
  local setting = self:nonempty(variable)
  if not setting or value.contains(setting.text, Setup.POD, Setup.UNKNOWN) then return unset end
  return setting.text
end

--- Returns true if the setting is unset, and no ConfigMap, Secret or file missing from the input could set it.
---@param variable string
---@return boolean
function Setup:is_unset(variable)
  return not self:nonempty(variable) and not self.unread_source
end

--- Like is_unset, for a required variable. Adds it to `expected` if an unread source must set it.
---@param variable string
---@return boolean
function Setup:lacks(variable)
  if self.unread_source and not self:nonempty(variable) then
    job.append_unique(self.expected, variable, math.huge)
  end
  return self:is_unset(variable)
end

--- Records that an object or file that is not in the input may set any variable.
---@param name string
function Setup:add_unread_source(name)
  self.unread_source = (self.unread_source and self.unread_source .. " or " or "") .. name
end

--- A boolean setting that is unset or unknown is neither on nor off.
---@param variable string
---@return boolean
function Setup:is_on(variable) return native.parse_flag(self:value(variable, "")) == true end

---@param variable string
---@return boolean
function Setup:is_off(variable) return self:value(variable) ~= nil and not self:is_on(variable) end

--- Returns whether every pod has raft_bootstrap, or nil if that is unknown or differs between the pods.
---@return boolean?
function Setup:bootstraps()
  local variable = "ARC_CLUSTER_RAFT_BOOTSTRAP"
  if not self:value(variable) then return nil end
  if not self.settings[variable].is_in_command or self.start.is_followed
    or not value.contains(self.command, "if ", "case ", "&&", "||") then
    return self:is_on(variable)
  end
  -- A conditional assignment leaves the other pods with the value of the environment.
  return native.parse_flag(self.variables[variable] or "") and self:is_on(variable)
    and not value.contains(self.command, variable .. "=false") or nil
end

--- Returns whether a start script that treats the pods differently gives one of them raft_bootstrap, or else nil.
---@param index integer 1 for the first pod
---@return boolean?
function Setup:pod_bootstraps(index)
  local texts = self.start.by_pod.ARC_CLUSTER_RAFT_BOOTSTRAP
  return texts and native.parse_flag(texts[index] or "") == true
end

--- Returns the absolute form of a path that the program's configuration names.
---@param path string
---@return string
function Setup:absolute_path(path)
  local directory = value.text(self.container, "workingDir")
  return Setup.clean_path(path, directory == "" and Setup.ARC_DIRECTORY or directory)
end

--- Returns the directory in which the node stores its files, even if that is only a guess.
---@return string
function Setup:data_directory()
  return self:absolute_path(self:value("ARC_STORAGE_LOCAL_PATH", "./data/arc"))
end

---@return boolean
function Setup:knows_data_directory()
  local path = self:value("ARC_STORAGE_LOCAL_PATH", "")
  if self.program == "arc" then return path ~= "" or self:is_unset("ARC_STORAGE_LOCAL_PATH") end
  -- A build of replisim may have any working directory.
  return self.program == "replisim" and value.starts_with(path, "/")
end

--- Returns true if Arc stores its files in the default directory unless an unread source sets one.
---@return boolean
function Setup:may_use_default_directory()
  return self.program == "arc" and self.unread_source ~= nil
    and not self:nonempty("ARC_STORAGE_LOCAL_PATH")
end

return Setup
