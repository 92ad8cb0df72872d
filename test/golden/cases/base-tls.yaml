# The first certificate adds the HTTPS bind line.
extends: base
ingresses:
  base: { tls: [{ hosts: [base.example.com], secretName: wildcard }] }
