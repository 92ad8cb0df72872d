# Sends the client's country to the applications, from a list of "NETWORK,COUNTRY" lines at a URL.
apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
spec:
  extends: shipped
  http:
    origins:
      https://geo.example.org: { interval: 24h, maxBytes: 16000000 }
  outputs:
    countries.map:
      kind: map
      maxBytes: 16000000
      template: |
        <% const list = http.fetch('https://geo.example.org/countries.csv') ?? '';
        for (const line of list.split('\n')) {
          if (line.trim() === '') continue;
          const [, network, country] = /^([\da-fA-F.:]+\/\d+),([A-Z]{2})\r?$/.exec(line) ?? [];
          // The previous list then stays in use.
          if (network === undefined) throw new Error('the list has a line that is not NETWORK,COUNTRY'); %>
        <%= network %> <%= country %>
        <% } %>
  snippets:
    extra-frontend/country:
      template: |
        http-request set-header X-Country %[src,map_ip(countries.map,ZZ)]
