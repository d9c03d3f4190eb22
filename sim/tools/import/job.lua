-- The errors and notes of the import. Each import has a Lua state of its own, so modules may keep its state.
--
-- A place is a table with a `file` and a `line`. Texts from the input must have passed native.printable.
local json = require "sim.base.lua.json"
local list = require "sim.base.lua.list"
local native = require "sim.tools.import.native"
local value = require "sim.tools.import.value"

local job = {}

job.NODES_MAX = 1000
job.NAMES_SHOWN_MAX = 10

local NOTE_COLUMNS = 110
local SUBJECTS_SHOWN_MAX = 4

--- Names the file of events, or the manifests, in messages.
job.input_name = native.options.files[1]

--- The notes of each section of the summary. Warnings are whole sentences, and also appear in every verdict.
job.notes = {
  preview = {}, -- a scenario does not repeat these, since each run adds its own
  severe = {}, -- a warning that the deployment would not work as it is simulated; see problems.lua
  warning = {}, simulated = {}, assumed = {}, ignored = {}, unknown = {},
  detail = {}, -- ignored, and without effect on the verdict; shown only with --verbose
}

local SECTIONS = {
  { "preview", "Preview" },
  { "severe", "Warnings" },
  { "warning", "Warnings" },
  { "simulated", "Simulated" },
  { "assumed", "Assumed" },
  { "ignored", "Ignored" },
  { "unknown", "Unknown events, which are not replayed" },
  { "detail", "Ignored, without effect on the verdict" },
}

--- Ends the import with an error.
---@param place table
---@param template string
---@param ... any
function job.fail(place, template, ...)
  native.fail(place.file, place.line, template:format(...))
end

--- Ends the import with an error about the whole input.
---@param template string
---@param ... any
function job.refuse(template, ...) native.fail(job.input_name, 0, template:format(...)) end

--- Joins the first texts with commas, and says how many more there are.
---@param texts string[]
---@param limit? integer the default is NAMES_SHOWN_MAX
---@return string
function job.join(texts, limit)
  local shown, more = list.head(texts, limit or job.NAMES_SHOWN_MAX)
  return table.concat(shown, ", ") .. (more > 0 and (" and %d more"):format(more) or "")
end

--- Returns "1 pod" or "2 pods".
---@param count integer
---@param noun string
---@return string
function job.count(count, noun) return ("%d %s%s"):format(count, noun, count == 1 and "" or "s") end

local members_of = setmetatable({}, { __mode = "k" })

--- Appends the text unless the list contains it or has reached the limit. Nothing else may change the list afterwards.
---@param texts string[]
---@param text string
---@param limit number
function job.append_unique(texts, text, limit)
  local members = members_of[texts]
  if not members then
    members = {}
    for _, known in ipairs(texts) do members[known] = true end
    members_of[texts] = members
  end
  if members[text] or #texts >= limit then return end
  texts[#texts + 1], members[text] = text, true
end

local notes_by_text = {}

local function add_note(section, text, is_unique)
  local key = section .. " " .. text
  if not (is_unique and notes_by_text[key]) then
    notes_by_text[key] = { text = text, workloads = {} }
    table.insert(job.notes[section], notes_by_text[key])
  end
  return notes_by_text[key]
end

local function is_warning(section) return section == "severe" or section == "warning" end

--- Adds a line to a section of the summary. A warning is added only once.
---@param section string
---@param template string
---@param ... any
---@return preflight.Note
function job.note(section, template, ...)
  return add_note(section, template:format(...), is_warning(section))
end

--- Adds "SUBJECT: TEXT". Subjects with the same text share one line.
---@param section string
---@param subject? string
---@param text string
function job.note_about(section, subject, text)
  local subjects = add_note(section, text, true).workloads
  if subjects[#subjects] ~= subject then subjects[#subjects + 1] = subject end
end

--- Something in the input that could affect the pods, but that the simulation does not cover.
---@class import.Unjudged
---@field name string for --accept, such as "init-container/arc-reader/wipe". It must be the same in every release.
---@field text string one or two sentences that say what it is, and what it could do
---@field file? string
---@field line? integer
---@field content? integer a hash of the input that it is about; an acceptance holds only while that stays the same
---@field losses? string[] what it could cost, if that is known; an acceptance holds while no loss is added
---@field failure? import.Failure
---@field edits? string identifies the edits, if it is about edits of which nothing else is known
---@field subject? any the new value that an item of a change is about; it may be a credential
---@field is_accepted? boolean verdict.lua of `replisim check` sets this

--- What an item is certain to cause. A check that includes the operation reports a finding instead of the item.
---@class import.Failure
---@field operation string
---@field kind preflight.SymptomKind
---@field workload string
---@field advice string
---@field sentence? string replaces the usual first sentence of the finding

---@type import.Unjudged[]
job.unjudged = {}
local unjudged_by_name = {}

--- The order of a mapping's keys does not change the hash.
local function hash(member)
  if type(member) ~= "table" then return native.hash(tostring(member)) end
  local sum = 0
  for key, child in json.pairs(member) do
    sum = sum ~ (value.VOLATILE[key] and 0 or native.hash(key .. "=" .. hash(child)))
  end
  return sum
end

--- Adds a part of the input to the `content` of an item.
---@param item import.Unjudged
---@param content any
---@return import.Unjudged
function job.tie(item, content)
  item.content = hash { item.content or 0, content }
  return item
end

--- Returns the item of `job.unjudged` that has this name, and adds it if there is none.
---@param words string[] the kind of the item, and the names that locate it. The name is safe in a shell.
---@param place? table if it is a document other than a workload, the item is tied to its spec
---@param template string
---@param ... any
---@return import.Unjudged
function job.leave_unjudged(words, place, template, ...)
  local name = table.concat(words, "/"):gsub("[^%w/._-]", "_")
  if unjudged_by_name[name] then return unjudged_by_name[name] end
  place = place or {}
  local item = { name = name, text = template:format(...), file = place.file, line = place.line }
  job.unjudged[#job.unjudged + 1], unjudged_by_name[name] = item, item
  local is_workload = place.kind == "StatefulSet" or place.kind == "Deployment"
  return place.value and not is_workload and job.tie(item, place.value.spec) or item
end

--- Warns that the simulation may be wrong about the input, and leaves that not judged.
---@param words string[]
---@param place? table
---@param template string
---@param ... any
---@return import.Unjudged
function job.doubt(words, place, template, ...)
  job.note("warning", template, ...)
  return job.leave_unjudged(words, place, template, ...)
end

---@param note table
---@return string
function job.note_text(note)
  if #note.workloads == 0 then return note.text end
  return job.join(note.workloads, SUBJECTS_SHOWN_MAX) .. ": " .. note.text
end

--- Appends the text in lines of whole words.
local function wrap(lines, margin, own_indent, text)
  local indent, line = "  " .. own_indent, nil
  for word in (text .. " "):gmatch("([^ ]*) ") do
    if line and #indent + #line + 1 + #word > NOTE_COLUMNS then
      table.insert(lines, margin .. indent .. line .. "\n")
      indent, line = "      " .. own_indent, nil
    end
    line = line and line .. " " .. word or word
  end
  if line ~= "" then table.insert(lines, margin .. indent .. line .. "\n") end
end

--- Returns all notes for the summary, or all but the warnings as a Lua comment.
---@param is_comment boolean
---@return string
function job.format_notes(is_comment)
  local margin, is_verbose = is_comment and "-- " or "", native.options.is_verbose
  local lines, last_title = {}, nil
  for _, row in ipairs(SECTIONS) do
    local section, title = row[1], row[2]
    local is_hidden = is_comment and is_warning(section) or section == "detail" and not is_verbose
    for _, note in ipairs(is_hidden and {} or job.notes[section]) do
      if title ~= last_title then
        table.insert(lines, ("%.2s\n%s%s:\n"):format(margin, margin, title))
      end
      last_title = title
      wrap(lines, margin, "", job.note_text(note))
      for _, item in ipairs(note.items or {}) do wrap(lines, margin, "  ", item) end
    end
  end
  if not is_comment and not is_verbose and #job.notes.detail > 0 then
    table.insert(lines, "\n--verbose also lists what has no effect on the verdict.\n")
  end
  return table.concat(lines)
end

return job
