-- The oldest Lua that HAProxy supports, and the globals that HAProxy adds.
std = 'lua53'
read_globals = { 'act', 'core', 'filter' }
-- As with Prettier, only code has a limit.
max_comment_line_length = false
