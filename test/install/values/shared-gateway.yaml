sharedGateway: { create: true }
