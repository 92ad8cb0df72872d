// What users ask in the issue trackers of ingress controllers, reworded. Each question lists the sections that answer
// it, as PAGE#HEADING below docs/. The choice of these sections is model-labelled.

const STATIC_ADDRESS = ['guides/integrations#use-a-static-ip-address', 'reference/gateway-api#requested-addresses'];
const CLIENT_ADDRESS = [
  'guides/troubleshooting#the-client-ip-address-is-wrong-or-always-127001',
  'reference/routing#client-address',
];
const NO_ADDRESS = ['guides/troubleshooting#an-ingress-has-no-ip-address'];
const TLS_VERSIONS = ['tasks/tls#choose-tls-versions-and-ciphers', 'reference/settings#tls-profile'];

export const QUESTIONS = [
  { question: 'give the ingress a static IP', answers: STATIC_ADDRESS },
  { question: 'keep the same load balancer address after a reinstall', answers: STATIC_ADDRESS },
  { question: 'client address is always 127.0.0.1', answers: CLIENT_ADDRESS },
  { question: 'my app does not see the real IP of visitors', answers: CLIENT_ADDRESS },
  {
    question: 'ingress for a service in another namespace',
    answers: ['tasks/other-namespace#route-to-a-service-in-another-namespace', 'tasks/other-namespace#with-an-ingress'],
  },
  {
    question: 'share one TLS secret between namespaces',
    answers: ['tasks/tls#use-a-tls-secret-from-another-namespace', 'tasks/tls#use-your-own-or-a-wildcard-certificate'],
  },
  {
    question: 'file upload fails with 413',
    answers: ['guides/troubleshooting#413-payload-too-large', 'tasks/uploads#accept-large-uploads'],
  },
  { question: 'browser is stuck in a redirect loop', answers: ['guides/troubleshooting#too-many-redirects'] },
  {
    question: 'send the bare domain to www',
    answers: ['tasks/rewrites#redirect-between-www-and-non-www', 'reference/annotations#from-to-www-redirect'],
  },
  {
    question: 'I get a fake certificate instead of mine',
    answers: ['guides/troubleshooting#the-wrong-or-a-self-signed-certificate-is-served'],
  },
  { question: 'kubectl shows no address for my ingress', answers: NO_ADDRESS },
  { question: 'external IP stays pending', answers: NO_ADDRESS },
  {
    question: 'stylesheets and scripts do not load under a subpath',
    answers: ['tasks/rewrites#css-javascript-and-images-get-a-404-under-a-subpath'],
  },
  { question: 'run two ingress controllers in one cluster', answers: ['getting-started/install#a-second-install'] },
  {
    question: 'private load balancer beside the public one',
    answers: ['guides/integrations#an-internal-load-balancer'],
  },
  {
    question: 'set X-Frame-Options and Content-Security-Policy',
    answers: [
      'tasks/headers#add-security-headers-to-responses',
      'reference/snippets#headers',
      'reference/annotations#response-headers',
    ],
  },
  {
    question: 'turn on HSTS',
    answers: ['tasks/headers#enable-hsts', 'reference/annotations#hsts', 'reference/settings#hsts'],
  },
  {
    question: 'bad gateway while pods are replaced',
    answers: ['guides/troubleshooting#502-errors-during-a-rolling-update', 'guides/troubleshooting#502-bad-gateway'],
  },
  {
    question: 'cannot create an ingress, webhook deadline exceeded',
    answers: ['guides/troubleshooting#context-deadline-exceeded', 'guides/troubleshooting#failed-calling-webhook'],
  },
  {
    question: 'whitelist IPs for one path only',
    answers: ['tasks/allow-list#restrict-access-by-ip-address', 'tasks/allow-list#restrict-a-path-with-an-ingress'],
  },
  { question: 'skip basic auth for a health check path', answers: ['tasks/password#exclude-a-path-from-basic-auth'] },
  {
    question: 'blacklist an IP range',
    answers: ['tasks/allow-list#block-some-addresses', 'reference/annotations#deny-source-range'],
  },
  {
    question: 'show my own 404 page',
    answers: [
      'tasks/maintenance#show-custom-error-pages',
      'reference/settings#error-pages',
      'reference/backends#error-pages',
    ],
  },
  {
    question: 'websocket disconnects after a while',
    answers: ['tasks/grpc-websockets#websockets'],
  },
  { question: 'expose a database on a TCP port', answers: ['guides/tcp-services#tcp-services'] },
  {
    question: 'keep a user on the same pod with a cookie',
    answers: [
      'tasks/sticky-sessions#use-sticky-sessions',
      'tasks/sticky-sessions#sticky-sessions-with-an-ingress',
      'reference/backends#cookie-affinity',
    ],
  },
  { question: 'turn off old TLS versions', answers: TLS_VERSIONS },
  { question: 'allow only strong ciphers', answers: TLS_VERSIONS },
  {
    question: 'change the format of the access log',
    answers: ['reference/access-log#formats', 'reference/access-log#your-own-line'],
  },
  {
    question: 'controller pod runs out of memory',
    answers: ['guides/sizing#limits-in-large-clusters', 'guides/troubleshooting#a-pod-is-oomkilled'],
  },
];
