import type { ApiClient } from '../client/api-client.js';
import { ignoreMissing } from '../client/api-error.js';

/** An entry of a webhook's `rules`. */
export interface WebhookRule {
  readonly apiGroups: readonly string[];
  readonly apiVersions: readonly string[];
  readonly operations: readonly string[];
  readonly resources: readonly string[];
  /** Default: `*`. */
  readonly scope?: 'Cluster' | 'Namespaced' | '*';
}

export interface MatchCondition {
  readonly name: string;
  readonly expression: string;
}

/** The fields of a webhook that select its requests. */
export interface WebhookMatch {
  readonly rules?: readonly WebhookRule[] | undefined;
  readonly matchConditions?: readonly MatchCondition[] | undefined;
}

export interface Webhook extends WebhookMatch {
  readonly name: string;
  readonly failurePolicy?: string;
  readonly clientConfig?: { readonly caBundle?: string };
}

export interface WebhookConfiguration {
  readonly metadata: { readonly name: string; readonly uid: string; readonly resourceVersion: string };
  readonly webhooks?: readonly Webhook[];
}

/** Reviews the requests that an outage blocks. `kubectl` shows this name in a denial. */
export const WEBHOOK_NAME = 'validate.rendergate.dev';
/** Reviews RenderConfigs and the install's ConfigMap. */
export const CONFIG_WEBHOOK_NAME = 'renderconfigs.rendergate.dev';
/** Reviews Services and Secrets, with the failure policy that the operator chose. */
export const DEPENDENCY_WEBHOOK_NAME = 'dependencies.rendergate.dev';
/** Reviews the requests that an outage must never block, such as deletions. */
export const BEST_EFFORT_WEBHOOK_NAME = 'best-effort.rendergate.dev';
/** Matches only a dry run of the Lease `PROBE_LEASE`, which shows whether the API server can reach a replica. */
export const PROBE_WEBHOOK_NAME = 'probe.rendergate.dev';
export const PROBE_LEASE = 'rendergate-webhook-probe';
export const REVIEW_WEBHOOKS = [WEBHOOK_NAME, DEPENDENCY_WEBHOOK_NAME, BEST_EFFORT_WEBHOOK_NAME];
export const CONFIGURATION = {
  apiVersion: 'admissionregistration.k8s.io/v1',
  kind: 'ValidatingWebhookConfiguration',
  resource: 'validatingwebhookconfigurations',
} as const;

export function configurationPath(name: string): string {
  return `/apis/${CONFIGURATION.apiVersion}/${CONFIGURATION.resource}/${name}`;
}

/** Undefined if it does not exist. Throws ApiError. */
export function readConfiguration(
  client: ApiClient,
  name: string,
  signal: AbortSignal,
): Promise<WebhookConfiguration | undefined> {
  return client.json<WebhookConfiguration>({ path: configurationPath(name), signal }).catch(ignoreMissing);
}

/** The PEM bundle that the API server trusts for our webhook, or undefined if it is not registered. Throws ApiError. */
export async function readRegisteredBundle(
  client: ApiClient,
  name: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const found = await readConfiguration(client, name, signal);
  const entry = found?.webhooks?.find((webhook) => webhook.name === WEBHOOK_NAME);
  return entry === undefined ? undefined : Buffer.from(entry.clientConfig?.caBundle ?? '', 'base64').toString('utf8');
}

export function isArmed(webhooks: readonly Webhook[]): boolean {
  return webhooks.some(({ name, rules = [] }) => REVIEW_WEBHOOKS.includes(name) && rules.length > 0);
}
