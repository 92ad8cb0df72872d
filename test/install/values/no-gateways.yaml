gatewayAPI: { enabled: false }
