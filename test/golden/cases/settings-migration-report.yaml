extends: base
extraContext: { migrationReport: true }
ingresses:
  differs: { nginx: { app-root: /app, proxy-buffering: "on", server-tokens: "on" } }
  invalid: { nginx: { proxy-read-timeout: soon } }
