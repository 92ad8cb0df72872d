# Has a Coraza agent inspect the requests of annotated Ingresses, routes and Gateways. agent.yaml runs the agent.
# See docs/guides/waf.md.
apiVersion: rendergate.dev/v1alpha1
kind: RenderConfig
spec:
  extends: shipped
  extraContext:
    myWafAgent: coraza.waf.svc.cluster.local:9000
    # The rules that a tenant may skip. agent.yaml needs a line for each.
    myWafSkippableRules: ["913100", "920350", "930120", "932160", "941100", "941110", "941160", "942100"]
  # The code below reads these kinds, but acts only on this controller's objects. So the webhook can still skip the others.
  watchedResources:
    gatewayclasses: { ownership: { by: controller } }
    gateways: { ownership: { by: class } }
    listenersets: { ownership: { by: parent } }
  modules:
    my-waf:
      code: |
        import { fail, unique } from 'rendergate';

        const GATEWAY_API = 'gateway.networking.k8s.io';
        const WEAKEST_FIRST = ['log', 'headers', 'body'];

        /** What an object's annotations ask for, or undefined if that is no inspection. Fails for a wrong value. */
        export function policyOf({ metadata }, { myWafSkippableRules }) {
          const annotations = metadata.annotations ?? {};
          const choice = (name, values) => {
            const value = annotations[`example.com/${name}`] ?? values[0];
            const details = { expected: values.join(', '), fix: 'use one of these values, or remove the annotation' };
            return values.includes(value) ? value : fail(`metadata.annotations["example.com/${name}"]`, 'is not supported', details);
          };
          const isOn = choice('waf', ['false', 'true']) === 'true';
          const mode = choice('waf-mode', ['headers', 'body', 'log']);
          const skipped = unique(annotations['example.com/waf-skip-rules']?.match(/[^\s,]+/g) ?? []);
          if (!skipped.every((id) => myWafSkippableRules.includes(id))) {
            fail('metadata.annotations["example.com/waf-skip-rules"]', 'has a rule that cannot be skipped', {
              expected: `some of ${myWafSkippableRules.join(', ')}`,
              fix: 'remove the rule, or ask the operator to add it to myWafSkippableRules',
            });
          }
          return isOn ? { mode, skipped } : undefined;
        }

        /** The policy of an Ingress or route together with those of its parents. None of them can weaken another. */
        export function combinedPolicy(object, stores, extraContext) {
          const ofParent = (parent) => {
            try {
              return policyOf(parent, extraContext);
            } catch {
              // The parent is denied or quarantined for that mistake. Its routes must not be.
              return { mode: 'headers', skipped: [] };
            }
          };
          const parents = (object.spec?.parentRefs ?? []).flatMap((ref) => lineOf(parentAt(ref, object, stores), stores, extraContext));
          const all = [policyOf(object, extraContext), ...parents.map(ofParent)].filter(Boolean);
          const mode = WEAKEST_FIRST.findLast((one) => all.some((policy) => policy.mode === one));
          const deciding = all.filter((policy) => mode === 'log' || policy.mode !== 'log');
          return mode && { mode, skipped: deciding[0].skipped.filter((id) => deciding.every(({ skipped }) => skipped.includes(id))) };
        }

        /** A Gateway, or a ListenerSet and its Gateway. Empty if that Gateway is missing, or is another controller's. */
        export function lineOf(parent, stores, { controller }) {
          const gateway = parent?.kind === 'ListenerSet' ? parentAt(parent.spec?.parentRef, parent, stores) : parent;
          const className = gateway?.spec?.gatewayClassName;
          const isOurs = className && stores.gatewayclasses.find('', className)?.spec?.controllerName === controller;
          return isOurs ? unique([parent, gateway]) : [];
        }

        function parentAt(ref, child, { gateways, listenersets }) {
          if (!ref || (ref.group ?? GATEWAY_API) !== GATEWAY_API) return undefined;
          const store = new Map([['Gateway', gateways], ['ListenerSet', listenersets]]).get(ref.kind ?? 'Gateway');
          return store?.find(ref.namespace ?? child.metadata.namespace, ref.name);
        }
  components:
    # Denies a Gateway or ListenerSet with a wrong value.
    my-waf-parents:
      sources: [gateways, listenersets]
      group: my-waf-parents
      kind: text
      effects: [recordEvent]
      template: |
        <% import { lineOf, policyOf } from 'my-waf';
        const stores = { gatewayclasses: resources.gatewayclasses, gateways: resources.gateways };
        if (lineOf(item, stores, extraContext).length > 0) policyOf(item, extraContext); %>
  outputs:
    my-waf.conf:
      kind: text
      template: |
        <% for (const engine of ['headers', 'body']) { %>
        [my-waf-<%= engine %>]
        spoe-agent my-waf
          groups request
          option var-prefix waf
          no option pipelining
          timeout processing 2s
          use-backend my-waf-<%= engine %>
        spoe-message coraza-req
          args app=str(crs) src-ip=src method=method path=var(txn.my_waf_target) version=req.ver headers=req.hdrs<% if (engine === 'body') { %> body=req.body<% } %>
        spoe-group request
          messages coraza-req
        <% } %>
  snippets:
    extra-global/waf:
      template: |
        resolvers my-waf
          parse-resolv-conf
        <% /* A body costs a hundred times more than headers, so bodies wait in a queue of their own. */ %>
        <% for (const [engine, connections] of [['headers', 64], ['body', 2]]) { %>
        backend my-waf-<%= engine %>
          mode tcp
          timeout connect 1s
          timeout queue 2s
          timeout server 1m
          server agent <%= extraContext.myWafAgent %> resolvers my-waf init-addr none maxconn <%= connections %>
        <% } %>
    # The lines of a backend would see only the rewritten path.
    extra-frontend/waf:
      template: |
        http-request set-var(txn.my_waf_target) pathq
    extra-backend/waf:
      template: |
        <%
        import { combinedPolicy } from 'my-waf';
        const stores = { gatewayclasses: resources.gatewayclasses, gateways: resources.gateways, listenersets: resources.listenersets };
        const { mode, skipped } = combinedPolicy(args.object, stores, extraContext) ?? {};
        const engine = mode === 'body' ? 'my-waf-body' : 'my-waf-headers';
        // HAProxy reserves up to half of its buffer, and needs up to 3 kB for its index of the headers.
        const safeHeaderBytes = Math.min(16384, Math.floor((Number(extraContext.global?.['tune.bufsize']) || Infinity) / 2) - 3072);
        %>
        <% if (mode) { %>
        filter spoe engine <%= engine %> config my-waf.conf
        <% if (mode === 'body') { %>
        # The agent cannot read a compressed body.
        http-request return status 415 if { req.hdr(content-encoding) -m found }
        # The wait also ends when HAProxy's buffer is full. Only a length shows that the whole body has arrived.
        http-request return status 411 if { req.hdr_cnt(transfer-encoding) gt 0 }
        http-request deny deny_status 413 if { req.hdr_val(content-length) gt 16384 }
        http-request wait-for-body time 10s if { req.hdr(content-length) -m found }
        http-request set-var(txn.my_waf_arrived) req.body_len
        http-request deny deny_status 413 if { req.hdr_val(content-length),sub(txn.my_waf_arrived) gt 0 }
        # Over HTTP/2, only its first byte shows that there is a body, and the headers must leave room for that byte.
        acl my_waf_is_settled fc_http_major lt 2
        acl my_waf_is_settled req.hdr(content-length) -m found
        acl my_waf_is_settled var(txn.my_waf_is_tunnel) -m found
        http-request set-var(txn.my_waf_is_tunnel) bool(1) if { method GET } { req.hdr(upgrade) -m str websocket }
        http-request deny deny_status 413 if !my_waf_is_settled { req.len gt <%= safeHeaderBytes %> }
        http-request wait-for-body time 10s at-least 1 unless my_waf_is_settled
        http-request return status 411 if !my_waf_is_settled { req.body_len gt 0 }
        <% } %>
        # The agent's rules read the options from this header. It replaces a client's copy.
        http-request set-header X-Waf-Options <%= `.${[mode, ...skipped].join('.')}.` %>
        http-request send-spoe-group <%= engine %> request
        http-request del-header X-Waf-Options
        <% if (mode !== 'log') { %>
        # Without the agent's answer, the variable is missing.
        http-request deny deny_status 503 unless { var(txn.waf.id) -m found }
        http-request deny deny_status 403 if { var(txn.waf.action) -m found }
        <% } %>
        <% } %>
