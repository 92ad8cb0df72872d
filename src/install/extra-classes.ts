// The value `extraIngressClasses`. The chart does the same in templates/_classes.tpl.
import { hash } from 'node:crypto';
import * as z from 'zod';
import type { RenderConfig } from '../config/render-config.js';
import { valueAt } from '../config/schema/schema-issues.js';
import { UsageError } from '../util/usage-error.js';
import { REFUSALS } from './refusals.js';
import { classService, isPublicByDefault } from './service-values.js';

/** The name of a class decides its three ports, so adding another class never moves them. */
export const CLASS_PORTS = { first: 12_000, slots: 1_000 };
export const CLASS_SERVICE_PREFIX = 'rendergate-class-';

const objectKey = z
  .string()
  .regex(/^([a-z0-9-]+\/[a-z0-9.-]+)?$/, 'must be NAMESPACE/NAME')
  .default('');

export const extraClassValues = z.strictObject({
  create: z.boolean().default(true).describe('Creates the IngressClass, with the controller `CONTROLLER/NAME`.'),
  internal: z
    .boolean()
    .default(true)
    .describe('The address is not public. Set it to `false` for a second public class.'),
  compatibility: z.enum(['', 'ingress-nginx']).default('').describe('As `ingressClass.compatibility`.'),
  defaultCertificate: objectKey.describe('The TLS Secret for hosts without a certificate. It is not inherited.'),
  defaultAnnotations: z
    .record(z.string(), z.string('must be a string; put it in quotes'))
    .default({})
    .describe('Added to `extraContext.defaultAnnotations`. An empty value removes one of those.'),
  sharedGateway: objectKey.describe('A Gateway that is served on the address of the class.'),
  service: classService
    .prefault({})
    .describe('The Service `rendergate-class-NAME`. It inherits no value from `service`.'),
});

export type ExtraClass = z.output<typeof extraClassValues>;

export const extraClassesValue = z
  .record(
    z.string().regex(/^[a-z]([a-z0-9-]{0,44}[a-z0-9])?$/, 'must have up to 46 lowercase letters, digits and "-"'),
    extraClassValues.refine((one) => !one.internal || !isPublicByDefault(one.service), {
      path: ['service'],
      message: REFUSALS.publicClassService(),
    }),
  )
  .default({})
  .describe(
    '[Ingress classes with an address of their own](ingress-classes.md), by name, such as `{ internal: { service: { type: ClusterIP } } }`.',
  );

/** The entry of the setting with the same name. `generated` is the certificate of a compatible class that names none. */
export function classSettings(name: string, values: ExtraClass, generated: string): object {
  const { internal, compatibility, defaultAnnotations, sharedGateway, service } = values;
  const defaultCertificate = values.defaultCertificate || (compatibility && generated);
  const slot = Number.parseInt(hash('sha256', name).slice(0, 4), 16) % CLASS_PORTS.slots;
  const addressAt = (offset: number): string[] => [`*:${CLASS_PORTS.first + 3 * slot + offset}`];
  const offloaded = service.targetPorts.https === 'offloaded' && { offloaded: addressAt(2) };
  return {
    bind: { http: addressAt(0), https: addressAt(1), ...offloaded },
    publishService: CLASS_SERVICE_PREFIX + name,
    internal,
    ...(defaultCertificate && { defaultCertificate }),
    ...(Object.keys(defaultAnnotations).length > 0 && { defaultAnnotations }),
    ...(sharedGateway && { sharedGateway }),
  };
}

/** The addresses of one of its ports, after the operator's overrides. */
export function classAddresses({ extraContext }: RenderConfig, name: string, port: string): string[] {
  return [valueAt(extraContext, ['extraIngressClasses', name, 'bind', port]) ?? []].flat().map(String);
}

interface Surroundings {
  readonly mainClass: string;
  readonly hostNetwork: boolean;
  /** The Pod ports that the Services of the main address lead to. */
  readonly usedPorts: readonly number[];
}

/** A Service leads to its port even while the servers refuse the settings. So the install is refused. Throws UsageError. */
export function checkExtraClasses(
  config: RenderConfig,
  classes: Readonly<Record<string, ExtraClass>>,
  { mainClass, hostNetwork, usedPorts }: Surroundings,
): void {
  const used = new Set(usedPorts.map(String));
  for (const [name, { internal }] of Object.entries(classes).sort(([a], [b]) => (a < b ? -1 : 1))) {
    if (name === mainClass) throw new UsageError(REFUSALS.classNameTaken(name));
    const addresses = ['http', 'https', 'offloaded'].flatMap((port) => classAddresses(config, name, port));
    for (const port of addresses.flatMap((address) => /^\*:(\d+)$/.exec(address)?.[1] ?? [])) {
      if (hostNetwork && internal) throw new UsageError(REFUSALS.classOnNodes(name, name));
      if (used.has(port)) throw new UsageError(REFUSALS.classPortInUse(name, port, name));
      used.add(port);
    }
  }
}
