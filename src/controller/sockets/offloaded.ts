// Requests whose TLS has ended at a load balancer that adds no HTTP header. Only the port shows that they were HTTPS.
import { type SafeText, text } from 'rendergate';
import { className } from '../common/extra-classes.js';
import type { IpFamily } from '../common/ip-family.js';
import type { ExtraContext } from '../common/settings.js';
import { join } from '../backend/words.js';
import { bindLines } from '../settings/directives.js';
import { proxyProtocol } from '../settings/proxy-protocol.js';
import { proxySettings } from '../settings/proxy.js';
import { addressesOf, portsOf } from './ports.js';

/** Whole bind lines. With the name `http`, an old worker hands their requests over, and its PROXY header keeps the port. */
export function offloadedBinds(extraContext: ExtraContext, ipFamily: IpFamily): SafeText {
  const { offloaded, options } = proxySettings(extraContext).bind;
  const words = ['name', className(extraContext, 'http'), ...options];
  const binds = offloaded.map((address) => text`${bindLines(address, ipFamily, words)}\n`);
  return join(binds, text``);
}

/** The destination ports on which plain HTTP counts as HTTPS. A PROXY header has the port that the client connected to. */
export function offloadedPorts(extraContext: ExtraContext): number[] {
  const { offloaded, ...others } = addressesOf(extraContext);
  const ports = portsOf(offloaded);
  const taken = [...portsOf(Object.values(others).flat())].find((port) => ports.has(port));
  if (taken !== undefined) {
    throw new Error(
      `extraContext.bind.offloaded has the port ${taken}, which bind.http, bind.https or status.bind has too; choose another`,
    );
  }
  if (proxyProtocol(extraContext).isAccepted) ports.add(443);
  return [...ports];
}
