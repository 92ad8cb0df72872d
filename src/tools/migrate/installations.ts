// Assigns each class to the installation of ingress-nginx that serves it, and finds the chart values that replace that one.
import { List } from 'immutable';
import { classNameOf } from '../../input/ingress-classes.js';
import type { ObjectChange } from '../../render/protocol/objects.js';
import { ChartValues, type Setting } from './chart-values.js';
import { translateConfigMap } from './config-map.js';
import type { Controller } from './controller.js';
import { translateFlags } from './flags.js';
import { addBufferSize, addResponseSettings, BUFFER_COST, needsLargerBuffers } from './frontend-keys.js';
import { booleanOf, IngressFields, NGINX_PREFIX, stringsAt } from './ingress.js';

export interface ControllerReport {
  /** Null if the values follow from the Ingresses alone. */
  readonly name: string | null;
  readonly classes: readonly (string | null)[];
  readonly values: object;
  readonly settings: readonly Setting[];
}

export interface ClassGroup {
  readonly name: string | null;
  readonly controller: Controller | undefined;
  /** False if the class is served by a controller that reads annotations with another prefix. */
  readonly isNginx: boolean;
  readonly ingresses: readonly ObjectChange[];
}

export interface Installation {
  readonly controller: Controller | undefined;
  readonly groups: readonly ClassGroup[];
  readonly report: ControllerReport;
  /** The part of extraContext that can change the result for an Ingress. */
  readonly trialSettings: object;
}

const NGINX_CONTROLLER = 'k8s.io/ingress-nginx';
/** For a class whose IngressClass is not in the input. */
const OTHER_CLASS = /traefik|haproxy|kong|contour|apisix|istio|cilium|azure|^(alb|gce)\b/;

export function installationsOf(
  controllers: readonly Controller[],
  ingresses: readonly ObjectChange[],
  ingressClasses: readonly ObjectChange[],
): Installation[] {
  const owners = new Map(
    ingressClasses.map(({ name, text = '{}' }) => [name, stringsAt(JSON.parse(text), 'spec').get('controller')]),
  );
  const byClass = List(ingresses).groupBy((one) => classNameOf(one) ?? null);
  const groups = [...byClass].map(([name, members]) => {
    const owner = owners.get(name ?? '');
    const looksLikeNginx = owner === undefined ? !OTHER_CLASS.test(name ?? '') : owner.includes('ingress-nginx');
    const controller =
      controllers.find(({ flags }) => flags && servesClass(flags, name, owner)) ??
      controllers.find(({ flags }) => looksLikeNginx && (!flags || (name === null && controllers.length === 1)));
    const prefix = controller?.flags?.get('annotations-prefix');
    const isNginx = controller ? prefix === undefined || `${prefix}/` === NGINX_PREFIX : looksLikeNginx;
    return { name, controller, isNginx, ingresses: members.toArray() };
  });
  return [...controllers, undefined].map((controller) =>
    installationOf(
      controller,
      groups.filter((group) => group.controller === controller),
    ),
  );
}

function servesClass(flags: ReadonlyMap<string, string>, name: string | null, owner: string | undefined): boolean {
  if (name === null) return booleanOf(flags.get('watch-ingress-without-class')) === true;
  if (owner !== undefined) return owner === (flags.get('controller-class') ?? NGINX_CONTROLLER);
  return name === (flags.get('ingress-class') ?? 'nginx');
}

function installationOf(controller: Controller | undefined, groups: readonly ClassGroup[]): Installation {
  const values = new ChartValues();
  if (controller !== undefined) {
    translateConfigMap(controller, values);
    translateFlags(controller, values);
  }
  const ingresses = groups.filter(({ isNginx }) => isNginx).flatMap((group) => group.ingresses);
  addSettingsOfIngresses(ingresses, controller, values);
  const settings = controller?.settings ?? new Map<string, string>();
  const fields = ingresses.map((one) => new IngressFields(one));
  if (controller !== undefined || ingresses.length > 0) addResponseSettings({ settings }, fields, values);
  const sizes = fields.flatMap((one) => one.get('proxy-buffer-size') ?? []);
  if (sizes.some(needsLargerBuffers)) values.record(`${NGINX_PREFIX}proxy-buffer-size`, 'translated', BUFFER_COST);
  addBufferSize({ settings }, sizes, values);
  const classes = groups.map(({ name }) => name);
  const report = { name: controller?.name ?? null, classes, values: values.toObject(), settings: values.settings };
  return { controller, groups, report, trialSettings: values.trialSettings() };
}

/** Some annotations work only if the operator allows them. */
function addSettingsOfIngresses(
  ingresses: readonly ObjectChange[],
  controller: Controller | undefined,
  values: ChartValues,
): void {
  const all = ingresses.map((one) => ({ namespace: one.namespace, fields: new IngressFields(one) }));
  const cas = all.flatMap(({ namespace, fields }) => {
    const [secret, owner] = /^([a-z0-9-]{1,63})\/[a-z0-9.-]{1,253}$/.exec(fields.get('auth-tls-secret') ?? '') ?? [];
    return secret === undefined || owner === (namespace || 'default') ? [] : [secret];
  });
  if (cas.length > 0 && booleanOf(controller?.settings.get('allow-cross-namespace-resources')) !== false) {
    values.set(['extraContext', 'sharedClientCas'], [...new Set(cas)].sort());
    values.record('auth-tls-secret', 'translated', 'sharedClientCas lets Ingresses of any namespace use these CAs');
  }
  const answersUntrusted = ({ fields }: (typeof all)[number]): boolean =>
    fields.has('auth-tls-error-page') || fields.get('auth-tls-verify-client') === 'optional_no_ca';
  if (all.some(answersUntrusted)) {
    values.set(['extraContext', 'deferClientCertificateErrors'], true);
    values.record('auth-tls-error-page, optional_no_ca', 'translated', 'they need deferClientCertificateErrors');
  }
}
