import { application, IMAGE } from './installation.js';

export const SHOP = 'shop';
export const COMPONENT = 'app.kubernetes.io/component';

/** Answers with the name of its Pod. Like any application that updates without loss, it outlasts its endpoint. */
function deployment(name: string, replicas: number = 1): object {
  const labels = { [COMPONENT]: name };
  const container = {
    name: 'web',
    image: `${IMAGE}:test`,
    command: ['node', '-e', application('os.hostname()')],
    // Without a request, it gets almost no CPU while other Pods start.
    resources: { requests: { cpu: '40m' } },
    startupProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1, failureThreshold: 120 },
    lifecycle: { preStop: { sleep: { seconds: 10 } } },
  };
  const template = { metadata: { labels }, spec: { containers: [container] } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { namespace: SHOP, name },
    spec: { replicas, selector: { matchLabels: labels }, template },
  };
}

function service(name: string, spec: object = {}): object {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace: SHOP, name },
    spec: { selector: { [COMPONENT]: name }, ports: [{ name: 'http', port: 8080 }], ...spec },
  };
}

export function applications(): object[] {
  return [
    ...['ordinary', 'headless', 'canary'].map((name) => deployment(name)),
    ...['cart', 'moving'].map((name) => deployment(name, 2)),
    ...['ordinary', 'canary', 'cart'].map((name) => service(name)),
    // Traefik applies a canary to every route of the main Service, so it gets one of its own.
    service('stable', { selector: { [COMPONENT]: 'ordinary' } }),
    service('headless', { clusterIP: 'None' }),
    service('moving', { selector: { selected: 'true' } }),
  ];
}

/** Each host is meant to reach the Pods of the same name. */
export function ingresses(ingressClassName: string, annotationPrefix: string): object[] {
  const ingress = (host: string, serviceName: string, settings: Record<string, string> = {}): object => {
    const annotations = Object.fromEntries(
      Object.entries(settings).map(([key, value]) => [`${annotationPrefix}/${key}`, value]),
    );
    const backend = { service: { name: serviceName, port: { number: 8080 } } };
    const paths = [{ path: '/', pathType: 'Prefix', backend }];
    return {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'Ingress',
      metadata: { namespace: SHOP, name: `${ingressClassName}-${host}-${serviceName}`, annotations },
      spec: { ingressClassName, rules: [{ host: `${host}.test`, http: { paths } }] },
    };
  };
  return [
    ...['ordinary', 'headless', 'moving'].map((name) => ingress(name, name)),
    ingress('cart', 'cart', { affinity: 'cookie' }),
    ingress('canary', 'stable'),
    ingress('canary', 'canary', { canary: 'true', 'canary-weight': '100' }),
  ];
}
