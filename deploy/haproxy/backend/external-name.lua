-- The IP address that HAProxy has resolved for a server of the request's backend, or "" if it has none.
core.register_fetches('server_address', function(txn, name)
  local server = core.backends[txn.f:be_name()].servers[name]
  return server:get_addr():match('^%[?(.-)%]?:%d+$') or ''
end)
