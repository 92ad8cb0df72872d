config:
  outputs:
    haproxy.cfg: { template: "<%~ group('backends') %>" }
