-- Scenarios run in a sandbox and the program's own modules in a host without I/O, so luacheck gets
-- the globals of Lua 5.4 without those that both lack.
std = "lua54"
not_globals = {
  "arg", "coroutine", "debug", "dofile", "io", "loadfile", "os", "package", "string.dump", "warn",
}

-- A callback may name the arguments that it is given without using all of them.
unused_args = false
max_line_length = false

for _, folder in ipairs({ "sim", "reports" }) do
  files[folder] = { read_globals = { "coroutine" }, unused_args = true,
    max_line_length = 100, max_comment_line_length = 120 }
end
