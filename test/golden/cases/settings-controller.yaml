extends: base-gateway
# Nothing is served, because the classes name another controller.
extraContext: { controller: example.com/second }
