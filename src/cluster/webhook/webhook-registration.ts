import { setTimeout as delay } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { WatchedResource } from '../../config/render-config.js';
import type { ApiClient } from '../client/api-client.js';
import { hasStatus, isApplyConflict, isStaleWrite } from '../client/api-error.js';
import { Notifier } from '../../util/notifier.js';
import { followObject } from '../watch/follow-object.js';
import { LogDeduplicator } from '../../util/log-deduplicator.js';
import { runSyncLoop } from '../../util/sync-loop.js';
import { messageOf } from '../../util/system-error.js';
import { type ClusterOwners, type OwnerScope, OwnerWatches } from './owner-watches.js';
import {
  CONFIG_WEBHOOK_NAME,
  CONFIGURATION,
  configurationPath,
  isArmed,
  PROBE_WEBHOOK_NAME,
  readConfiguration,
  REVIEW_WEBHOOKS,
  type Webhook,
  WEBHOOK_NAME,
  type WebhookConfiguration,
  type WebhookMatch,
} from './webhook-configuration.js';
import { probeWebhook } from './webhook-probe.js';

/** The requests that the API server must send for review. */
export interface ReviewScope extends OwnerScope {
  readonly resources: readonly WatchedResource[];
  /** The rules and matchConditions of each webhook, by its name. */
  readonly matches: (namespace: string, owners: ClusterOwners) => ReadonlyMap<string, WebhookMatch>;
}

export interface WebhookRegistrationOptions {
  readonly client: ApiClient;
  readonly namespace: string;
  /** Undefined keeps the registered rules until `review` is called. */
  readonly scope: ReviewScope | undefined;
  /** Whether this replica has finished its first render. */
  readonly canReview: () => boolean;
  readonly log: Logger;
  /** Name of the ValidatingWebhookConfiguration. Default: `rendergate`. */
  readonly configuration?: string;
}

/** Polling catches the changes that the watch misses. */
const POLL_MS = 60_000;
/** The pause after a forced apply, so that a conflict with another controller does not become a busy loop. */
const CONFLICT_PAUSE_MS = 5_000;
const INSTALL = 'rendergate manifests | kubectl apply -f -';
const ARMING_RETRY_MS = 1_000;
/** A new Pod needs some seconds to become an endpoint of its Service. Until then, failed probes are expected. */
const QUIET_PROBES = 15;

const OWN_WEBHOOKS = [...REVIEW_WEBHOOKS, CONFIG_WEBHOOK_NAME, PROBE_WEBHOOK_NAME];

/**
 * Maintains caBundle, rules and matchConditions of our webhooks by server-side apply, and reverts changes that others make
 * to them. A registration is installed without rules. It is armed (gets its rules) once a replica can answer, and stays
 * armed. It is never created here, because deleting it is how an operator turns reviews off.
 */
export class WebhookRegistration {
  readonly #name: string;
  readonly #changed = new Notifier();
  readonly #logged = new LogDeduplicator();
  #caBundle: string | undefined;
  #scope: ReviewScope | undefined;
  #failedProbes = 0;

  constructor(private readonly options: WebhookRegistrationOptions) {
    this.#scope = options.scope;
    this.#name = options.configuration ?? 'rendergate';
  }

  /** Sets the PEM bundle that the API server trusts. An empty one leaves the caBundle to another manager. */
  trust(caBundle: string): void {
    this.#caBundle = caBundle;
    this.#changed.notify();
  }

  /** Sets the requests that the API server sends for review. */
  review(scope: ReviewScope): void {
    this.#scope = scope;
    this.#changed.notify();
  }

  /** Maintains the registration until the term ends. Writes nothing until `trust` is called. Never rejects. */
  async lead(term: AbortSignal): Promise<void> {
    const { client, log } = this.options;
    const watch = followObject<WebhookConfiguration>({
      client,
      log,
      untilListed: 'changes to the webhook configuration are only detected once a minute',
      object: { ...CONFIGURATION, name: this.#name },
      onObject: () => this.#changed.notify(),
    });
    watch.start();
    const owners = new OwnerWatches(client, this.options.namespace, log, () => this.#changed.notify());
    await runSyncLoop(
      {
        changed: this.#changed,
        sync: () => this.#reconcile(owners, term),
        onError: (error) => this.#reportFailure(error),
      },
      term,
    );
    await Promise.all([watch.close(), owners.close()]);
  }

  /** Returns the time until the next attempt. */
  async #reconcile(owners: OwnerWatches, term: AbortSignal): Promise<number> {
    if (this.#caBundle === undefined) return POLL_MS;
    const found = await readConfiguration(this.options.client, this.#name, term);
    const missing = this.#missingPart(found);
    if (found === undefined || missing !== undefined) {
      // A configuration that reviews nothing needs no registration.
      if (this.#scope?.resources.length !== 0) this.#reportMissing(missing ?? '');
      return POLL_MS;
    }
    this.#logged.clear('missing');
    const installed = (found.webhooks ?? []).filter(({ name }) => OWN_WEBHOOKS.includes(name));
    this.#reportIncomplete(installed);
    const needsArming = !isArmed(installed) && this.#scope?.resources.length !== 0;
    const mustWait = needsArming && !(await this.#canAnswer(installed, term));
    const matches = await this.#matches(installed, mustWait ? undefined : this.#scope, owners, term);
    const webhooks = installed.map((webhook) => this.#ownedFields(webhook, matches.get(webhook.name)));
    const isForced = await this.#apply(found, webhooks, term);
    this.#logged.clear('failure');
    if (needsArming && isArmed(webhooks)) this.options.log.info({ configuration: this.#name }, 'webhook armed');
    if (isForced) await delay(CONFLICT_PAUSE_MS, undefined, { signal: term });
    return mustWait ? ARMING_RETRY_MS : POLL_MS;
  }

  async #canAnswer(installed: readonly Webhook[], term: AbortSignal): Promise<boolean> {
    const { client, namespace, canReview, log } = this.options;
    if (!canReview()) return false;
    if (!hasWebhook(installed, PROBE_WEBHOOK_NAME)) return true;
    const problem = await probeWebhook(client, namespace, term);
    this.#failedProbes = problem === undefined ? 0 : this.#failedProbes + 1;
    if (problem === undefined) return true;
    const effect = 'changes are stored without review';
    const fix = 'let the API server reach the HTTPS port of the rendergate Pods, and check the caBundle';
    if (this.#failedProbes === 1) log.info({ problem }, 'waiting for the API server to reach the webhook');
    if (this.#failedProbes % QUIET_PROBES === 0) log.warn({ problem, effect, fix }, 'the webhook is not armed');
    return false;
  }

  /** Without a scope, repeats what is registered: an apply removes the fields that it omits. */
  async #matches(
    installed: readonly Webhook[],
    scope: ReviewScope | undefined,
    owners: OwnerWatches,
    term: AbortSignal,
  ): Promise<ReadonlyMap<string, WebhookMatch>> {
    if (scope !== undefined) return scope.matches(this.options.namespace, await owners.read(scope, term));
    const kept = installed.filter(({ name }) => REVIEW_WEBHOOKS.includes(name));
    return new Map(kept.map((webhook) => [webhook.name, webhook]));
  }

  #ownedFields(installed: Webhook, { rules, matchConditions }: WebhookMatch = {}): Webhook {
    const caBundle = Buffer.from(this.#caBundle ?? '').toString('base64');
    return {
      name: installed.name,
      ...(caBundle === '' ? {} : { clientConfig: { caBundle } }),
      // The API server does not store an empty list, so each apply of one would count as a change.
      rules: rules?.length === 0 && installed.rules === undefined ? undefined : rules,
      matchConditions,
    };
  }

  #missingPart(found: WebhookConfiguration | undefined): string | undefined {
    if (found === undefined) return `there is no ${CONFIGURATION.kind} ${this.#name}`;
    if (found.webhooks?.some(({ name }) => name === WEBHOOK_NAME)) return undefined;
    return `the ${CONFIGURATION.kind} ${this.#name} has no webhook ${WEBHOOK_NAME}`;
  }

  #reportMissing(problem: string): void {
    if (!this.#logged.isNew('missing', problem)) return;
    const effect = 'the API server sends nothing for review';
    this.options.log.warn({ problem, effect, fix: INSTALL }, 'the webhook is not registered');
  }

  #reportIncomplete(installed: readonly Webhook[]): void {
    const missing = REVIEW_WEBHOOKS.filter((name) => !hasWebhook(installed, name));
    if (missing.length === 0) return void this.#logged.clear('incomplete');
    const problem = `the ${CONFIGURATION.kind} ${this.#name} has no webhook ${missing.join(' or ')}`;
    if (!this.#logged.isNew('incomplete', problem)) return;
    const effect = 'the API server does not send all changes for review';
    this.options.log.warn({ problem, effect, fix: INSTALL }, 'the webhook configuration is incomplete');
  }

  /** Returns whether the apply had to take fields over from another manager. */
  async #apply(found: WebhookConfiguration, webhooks: readonly Webhook[], term: AbortSignal): Promise<boolean> {
    try {
      await this.#patch(found, webhooks, false, term);
      this.#logged.clear('conflict');
      return false;
    } catch (error) {
      if (!isApplyConflict(error)) throw error;
      this.#reportConflict(error.message);
      await this.#patch(found, webhooks, true, term);
      return true;
    }
  }

  /**
   * Sends only the name and our fields of each webhook. The uid makes the API server refuse the apply, instead of creating
   * the object, if it was deleted meanwhile.
   */
  async #patch(
    found: WebhookConfiguration,
    webhooks: readonly Webhook[],
    isForced: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { uid, resourceVersion } = found.metadata;
    const { apiVersion, kind } = CONFIGURATION;
    const { metadata } = await this.options.client.json<WebhookConfiguration>({
      method: 'PATCH',
      path: configurationPath(this.#name),
      query: { fieldManager: 'rendergate', ...(isForced ? { force: 'true' } : {}) },
      contentType: 'application/apply-patch+yaml',
      body: { apiVersion, kind, metadata: { name: this.#name, uid }, webhooks },
      signal,
    });
    if (metadata.resourceVersion === resourceVersion) return;
    const rules = webhooks.flatMap((webhook) => webhook.rules ?? []);
    this.options.log.info({ configuration: this.#name, rules: rules.length }, 'webhook registered');
  }

  #reportConflict(problem: string): void {
    if (!this.#logged.isNew('conflict', problem)) return;
    const fix = `install the manifests of this version and configuration (${INSTALL}), and let nothing else set caBundle, rules or matchConditions (to use cert-manager, set the value certManager.enabled)`;
    const effect = 'its caBundle and rules are restored';
    this.options.log.warn({ problem, effect, fix }, 'the webhook configuration was changed by another client');
  }

  #reportFailure(error: unknown): void {
    const problem = messageOf(error);
    if (!isStaleWrite(error) && this.#logged.isNew('failure', problem)) {
      const isForbidden = hasStatus(error, 403);
      const fix = `give the service account get, list, watch and patch on the ${CONFIGURATION.kind} ${this.#name}`;
      const effect = 'the API server may not trust a new certificate, or not send all changes for review';
      this.options.log.error(
        { problem, effect, ...(isForbidden ? { fix } : {}) },
        'cannot update the webhook configuration',
      );
    }
  }
}

function hasWebhook(webhooks: readonly Webhook[], name: string): boolean {
  return webhooks.some((webhook) => webhook.name === name);
}
