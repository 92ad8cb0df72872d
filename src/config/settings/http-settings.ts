import type { HttpOrigin, HttpSettings, RenderConfig } from '../render-config.js';
import { type ConfigDocument, defaultHttp } from '../schema/schema.js';
import { entriesOf, ownValue } from '../schema/schema-issues.js';
import { JWT_PROVIDERS } from '../shipped-contract.js';

/** Some providers sign with a key as soon as they publish it. With the wait for a reload, it is served within 10 s. */
const PROVIDER_ORIGIN: HttpOrigin = { intervalMs: 5_000 };

/** The origins of `spec.http`, and those of the JWT providers. Undefined if templates may fetch nothing. */
export function httpOf(
  given: ConfigDocument['spec']['http'],
  extraContext: RenderConfig['extraContext'],
): HttpSettings | undefined {
  const implied = providerOrigins(extraContext).map((origin): [string, HttpOrigin] => [origin, PROVIDER_ORIGIN]);
  if (given === undefined && implied.length === 0) return undefined;
  const { origins, timeout: timeoutMs, maxBytes } = given ?? defaultHttp();
  const listed = Object.entries(origins).map(([origin, { interval, ...rest }]): [string, HttpOrigin] => [
    origin,
    { intervalMs: interval, ...rest },
  ]);
  return { origins: Object.fromEntries([...implied, ...listed]), timeoutMs, maxBytes };
}

/** The templates report a URL that is invalid. */
function providerOrigins(extraContext: RenderConfig['extraContext']): string[] {
  return entriesOf(extraContext[JWT_PROVIDERS.setting]).flatMap(([, provider]) => {
    const url = JWT_PROVIDERS.urlFields.map((field) => ownValue(provider, field)).find(Boolean);
    return typeof url === 'string' && /^https?:/.test(url) && URL.canParse(url) ? [new URL(url).origin] : [];
  });
}
