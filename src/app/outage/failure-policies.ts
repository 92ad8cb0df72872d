import type { Logger } from 'pino';
import type { ApiClient } from '../../cluster/client/api-client.js';
import { followObject } from '../../cluster/watch/follow-object.js';
import {
  BEST_EFFORT_WEBHOOK_NAME,
  CONFIG_WEBHOOK_NAME,
  CONFIGURATION,
  DEPENDENCY_WEBHOOK_NAME,
  isArmed,
  type WebhookConfiguration,
} from '../../cluster/webhook/webhook-configuration.js';

export interface FailurePolicies {
  /** Whether the webhook of this name has `failurePolicy: Ignore`. */
  ignores(webhook: string): boolean;
  /** Whether the registration is known to be missing or without rules. */
  isUnarmed(): boolean;
  close(): void;
}

const IGNORED_BY_DEFAULT = [CONFIG_WEBHOOK_NAME, DEPENDENCY_WEBHOOK_NAME, BEST_EFFORT_WEBHOOK_NAME];

/**
 * Follows the failure policies of a ValidatingWebhookConfiguration. Until it is read, every webhook counts as `Fail`. Without
 * a name, the policies are the defaults of an install.
 */
export function watchFailurePolicies(
  client: ApiClient | undefined,
  name: string | undefined,
  log: Logger,
): FailurePolicies {
  if (client === undefined || name === undefined)
    return {
      ignores: (webhook) => IGNORED_BY_DEFAULT.includes(webhook),
      isUnarmed: () => false,
      close: () => undefined,
    };
  let registered: WebhookConfiguration | undefined;
  let isUnarmed = false;
  const watch = followObject<WebhookConfiguration>({
    client,
    log,
    untilListed: 'of the reviews that cannot be judged, only deletions are admitted',
    object: { ...CONFIGURATION, name },
    onObject: (object) => {
      registered = object;
      isUnarmed = !isArmed(object?.webhooks ?? []);
    },
  });
  watch.start();
  return {
    ignores: (webhook) => isIgnored(registered, webhook),
    isUnarmed: () => isUnarmed,
    close: () => void watch.close(),
  };
}

export function isIgnored(registered: WebhookConfiguration | undefined, webhook: string): boolean {
  return registered?.webhooks?.find(({ name }) => name === webhook)?.failurePolicy === 'Ignore';
}
