// HAProxy accepts a second bind line for a port, and the kernel then splits its connections. Between a public and an
// internal class that would be a leak, so such settings are refused.
import { classContexts, controllerOfClass, extraClassNames } from '../common/extra-classes.js';
import { type ExtraContext, invalidSetting } from '../common/settings.js';
import { addressesOf, hostOf, portsOf } from './ports.js';

/** With three ports each, `declaredPortBinds` can still compare all of them. */
const MAX_CLASSES = 8;
const ANY_ADDRESS = /^(?:\*|0\.0\.0\.0|::)?$/;

export function checkExtraClasses(extraContext: ExtraContext): void {
  const names = extraClassNames(extraContext);
  if (names.length > MAX_CLASSES) throw invalidSetting('extraIngressClasses', names, `keep at most ${MAX_CLASSES}`);
  if (names.length === 0) return;
  const controllers = [extraContext.controller, ...names.map((name) => controllerOfClass(extraContext, name))];
  for (const [index, name] of names.entries()) {
    const own = controllerOfClass(extraContext, name);
    if (controllers.indexOf(own) <= index)
      throw invalidSetting(`extraIngressClasses.${name}.controller`, own, 'another address has it, so remove it');
  }
  const bound = Object.values(addressesOf(extraContext))
    .flat()
    .map((address) => ({ address, user: 'the main address' }));
  const gateways = new Set([extraContext.sharedGateway]);
  for (const context of classContexts(extraContext).slice(1)) {
    const { extraClass, sharedGateway } = context;
    const { http, https, offloaded } = addressesOf(context);
    if (http.length === 0 || https.length === 0)
      throw invalidSetting(
        `extraIngressClasses.${extraClass}.bind`,
        { http, https },
        'give both an address, such as "*:12000"',
      );
    for (const address of [...http, ...https, ...offloaded]) {
      const taken = bound.find((other) => overlap(address, other.address));
      if (taken)
        throw invalidSetting(
          `extraIngressClasses.${extraClass}.bind`,
          address,
          `${taken.user} has that port, so choose another`,
        );
      bound.push({ address, user: `the class ${extraClass}` });
    }
    if (sharedGateway && gateways.has(sharedGateway))
      throw invalidSetting(
        `extraIngressClasses.${extraClass}.sharedGateway`,
        sharedGateway,
        'a Gateway has one address, so name another',
      );
    gateways.add(sharedGateway);
  }
}

/** Only two different IP addresses can have the same port. */
function overlap(one: string, other: string): boolean {
  const hosts = [one, other].map((address) => (hostOf(address) ?? '').replace(/^\w+@|[[\]]/g, ''));
  const areApart = hosts[0] !== hosts[1] && hosts.every((host) => !ANY_ADDRESS.test(host));
  return !areApart && !portsOf([one]).isDisjointFrom(portsOf([other]));
}
