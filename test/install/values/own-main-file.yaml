config:
  extends: shipped-current
  outputs:
    haproxy.cfg: { template: "<%~ group('backends') %>" }
