extraContext: { defaultCertificate: edge/fallback }
