import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import type { V1Ingress, V1IngressSpec } from '@kubernetes/client-node';
import { parse } from 'yaml';
import type { Echo } from './echo-server.js';
import type { Step } from './features.js';
import type { Fixture, Response } from './fixture.js';

interface Context {
  readonly fixture: Fixture;
  /** Of this scenario only. */
  readonly responses: Response[];
  readonly step: Step;
}

/** The time that the controller gets for a change whose completion no Ingress status shows. */
const PROPAGATION_MS = 5_000;

const DEFINITIONS: readonly (readonly [RegExp, (context: Context, ...groups: string[]) => unknown])[] = [
  [/^a new random namespace$/, ({ fixture }) => fixture.createNamespace()],
  [
    /^a self-signed TLS secret named "(.+)" for the "(.+)" hostname$/,
    ({ fixture }, name, host) => fixture.createTlsSecret(name, host),
  ],
  [/^an Ingress resource$/, ({ fixture, step }) => fixture.createIngress(yamlOf(step) as V1Ingress)],
  [
    /^an Ingress resource in a new random namespace$/,
    async ({ fixture, step }) => {
      await fixture.createNamespace();
      await fixture.createIngress(yamlOf(step) as V1Ingress);
    },
  ],
  [
    /^an Ingress resource named "(.+)" with this spec:$/,
    ({ fixture, step }, name) => fixture.createIngress({ metadata: { name }, spec: yamlOf(step) as V1IngressSpec }),
  ],
  [/^The Ingress status shows the IP address or FQDN where it is exposed$/, ({ fixture }) => fixture.waitForAddress()],
  [
    /^The Ingress status should not contain the IP address or FQDN$/,
    async ({ fixture }) => {
      await setTimeout(PROPAGATION_MS);
      assert.equal(await fixture.statusAddress(), undefined);
    },
  ],
  [
    /^The backend deployment "(.+)" for the ingress resource is scaled to (\d+)$/,
    async ({ fixture }, name, replicas) => {
      await fixture.scale(name, Number(replicas));
      await setTimeout(PROPAGATION_MS);
    },
  ],
  [/^I send a "(\w+)" request to "(.+)"$/, send],
  [
    /^I send a "(\w+)" request to http:\/\/"(.*)"\/"(.*)"$/,
    (context, method, host, path) => send(context, method, `http://${host || context.fixture.address}/${path}`),
  ],
  [
    /^I send (\d+) requests to "(.+)"$/,
    async (context, count, url) => {
      for (let sent = 0; sent < Number(count); sent++) await send(context, 'GET', url);
    },
  ],
  [
    /^the secure connection must verify the "(.+)" hostname$/,
    (context, host) => assert.equal(last(context).verifiedHost, host),
  ],
  [/^the response status-code must be (\d+)$/, (context, status) => assert.equal(last(context).status, Number(status))],
  [
    /^the response must be served by the "(.+)" service$/,
    (context, name) => assert.equal(echoOf(last(context)).service, name),
  ],
  [/^the response proto must be "(.+)"$/, (context, proto) => assert.equal(last(context).proto, proto)],
  [
    /^the response headers must contain <key> with matching <value>$/,
    (context) => assertHeaders(last(context).headers, context.step),
  ],
  [
    /^the request headers must contain <key> with matching <value>$/,
    (context) => assertHeaders(echoOf(last(context)).headers, context.step),
  ],
  [
    /^the request (host|method|proto) must be "(.+)"$/,
    (context, field, value) => assert.equal(echoOf(last(context))[field as keyof Echo], value),
  ],
  [/^the request path must be "\/?(.*)"$/, (context, path) => assert.equal(echoOf(last(context)).path, `/${path}`)],
  [
    /^all the responses status-code must be (\d+) and the response body should contain the IP address of (\d+) different Kubernetes pods$/,
    ({ responses }, status, pods) => {
      for (const response of responses) assert.equal(response.status, Number(status));
      assert.equal(new Set(responses.map((response) => echoOf(response).ip)).size, Number(pods));
    },
  ],
];

/** Runs the steps up to the first that fails or has no definition, and returns that failure. */
export async function runSteps(fixture: Fixture, steps: readonly Step[]): Promise<string | undefined> {
  const responses: Response[] = [];
  for (const step of steps) {
    try {
      const [pattern, run] = DEFINITIONS.find(([one]) => one.test(step.text)) ?? assert.fail('undefined step');
      await run({ fixture, responses, step }, ...(pattern.exec(step.text)?.slice(1) ?? []));
    } catch (error) {
      return `${step.text}: ${(error as Error).message.trim()}`;
    }
  }
  return undefined;
}

async function send({ fixture, responses }: Context, method: string, url: string): Promise<void> {
  responses.push(await fixture.send(method, url));
}

function last({ responses }: Context): Response {
  return responses.at(-1) ?? assert.fail('no request was sent');
}

function echoOf({ body }: Response): Echo {
  return JSON.parse(body) as Echo;
}

function yamlOf({ argument }: Step): unknown {
  return parse(argument?.docString?.content ?? assert.fail('the step has no doc string'));
}

function assertHeaders(headers: Echo['headers'], { argument }: Step): void {
  for (const { cells } of argument?.dataTable?.rows.slice(1) ?? assert.fail('the step has no table')) {
    const [name = '', expected] = cells.map(({ value }) => value);
    const actual = headers[name.toLowerCase()] ?? assert.fail(`${name} is missing`);
    if (expected !== '*') assert.equal(actual, expected);
  }
}
