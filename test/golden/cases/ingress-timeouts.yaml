extends: base
ingresses:
  server-and-connect: { rendergate: { timeout-server: 90s, timeout-connect: 750ms } }
  no-unit: { rendergate: { timeout-server: 1500 } }
  read: { rendergate: { proxy-read-timeout: 120 } }
  send-short: { rendergate: { proxy-send-timeout: 10 } }
  send-long: { rendergate: { proxy-read-timeout: 30, proxy-send-timeout: 300 } }
  read-and-server: { rendergate: { proxy-read-timeout: 120, timeout-server: 5s } }
  nginx: { nginx: { proxy-connect-timeout: 3, proxy-read-timeout: 120, proxy-send-timeout: 180 } }
  both-prefixes: { rendergate: { timeout-connect: 1s, proxy-read-timeout: 9 }, nginx: { proxy-connect-timeout: 3, proxy-read-timeout: 9 } }
