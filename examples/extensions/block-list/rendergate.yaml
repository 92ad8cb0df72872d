# Answers 403 to the addresses that a URL lists, and to the user agents of a setting.
apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
spec:
  extends: shipped
  extraContext:
    myBlockedAgents: [GPTBot, Sogou web spider]
  http:
    origins:
      https://lists.example.org: { interval: 5m }
  outputs:
    blocked-addresses.map:
      kind: map
      template: |
        <% // With persistent, a server that starts while the URL is down has the last list.
        const list = http.fetch('https://lists.example.org/blocked.txt', { persistent: true }) ?? '';
        for (const line of list.split('\n')) {
          const network = line.replace(/[#;].*/, '').trim();
          if (network === '') continue;
          // The previous list then stays in use.
          if (!/^[\da-fA-F.:]+(\/\d+)?$/.test(network)) throw new Error('the list has a line that is no network'); %>
        <%= network %> blocked
        <% } %>
  snippets:
    extra-frontend/block-list:
      template: |
        http-request deny if { src,map_ip(blocked-addresses.map) -m found }
        <% for (const agent of extraContext.myBlockedAgents) { %>
        http-request deny if { req.fhdr(user-agent) -i -m sub -- <%= agent %> }
        <% } %>
