extends: base
extraContext: { realIpProxies: [10.0.7.0/28] }
ingresses:
  hyphens: { rendergate: { header-names: hyphens } }
  underscores: { nginx: {}, rendergate: { header-names: underscores } }
  any: { nginx: {}, rendergate: { header-names: any } }
