import type { Values } from './values-schema.js';

/** A Kubernetes object as it is printed: plain JSON. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string; readonly [field: string]: unknown };
  readonly [field: string]: unknown;
}

/** A file of the configuration, as the Pod shall see it below `CONFIG_FOLDER`. */
export interface ConfigFile {
  /** Relative, with `/`: `proxy/backends.eta`. */
  readonly path: string;
  readonly text: string;
}

export interface InstallOptions {
  readonly namespace: string;
  /** Name of the cluster-scoped objects, which differs between installs. */
  readonly fullname: string;
  /** The chart's values. Where a flag overrides one, the fields below hold the result. */
  readonly values: Values;
  /** Image of rendergate. */
  readonly image: string;
  /** Replicas of the webhook server. */
  readonly replicas: number;
  /** Image of HAProxy; its version should be the one of the checker in `image`. */
  readonly haproxyImage: string;
  /** Name of the RenderConfig object that the server follows; undefined: it reads the files, as its checker always does. */
  readonly renderConfig?: string | undefined;
  /** The RenderConfig, as `rendergate.yaml`, and the template files that it names. */
  readonly files: readonly ConfigFile[];
}

/** Name of the server's objects; the program looks for some of them by this name. */
export const NAME = 'rendergate';
export const HAPROXY_NAME = `${NAME}-haproxy`;
/** Of the Service by which the server finds what follows beside each HAProxy. */
export const FOLLOWERS_NAME = `${HAPROXY_NAME}-followers`;
/** Of the server's Secrets in its own namespace: its certificate, and what replicas know of objects in quarantine. */
export const TLS_SECRET = `${NAME}-tls`;
export const QUARANTINE_SECRET = `${NAME}-quarantine`;
/** The ConfigMap that records which rendered objects were applied. */
export const OWNED_SET = `${NAME}-applied`;

/** Of the Secret by which HAProxies find what is published. */
export const PUBLISHED_NAME = `${NAME}-published`;

/**
 * Where the published Secrets stand, and no others: rights can't tell Secrets apart by anything but name and namespace,
 * and HAProxy, which faces the world, shall not read the server's key. `own`: the server's namespace.
 */
export function publishedNamespace(own: string): string {
  return `${own}-published`;
}

/** Numeric, because the kubelet proves `runAsNonRoot` by number only; the user of the image. */
export const USER = 65_532;

export type Component = 'server' | 'haproxy';

/** What Services, policies and spreading select Pods by. Never changes: the selector of a Deployment can't. */
export function selectorOf(component: Component): Readonly<Record<string, string>> {
  return { 'app.kubernetes.io/name': NAME, 'app.kubernetes.io/component': component };
}

/** Metadata of an object, labelled so that `kubectl get all -l app.kubernetes.io/name=rendergate` finds it. */
export function metadata(
  name: string,
  namespace?: string,
  component?: Component,
  extraLabels: object = {},
): Manifest['metadata'] {
  const labels = component === undefined ? { 'app.kubernetes.io/name': NAME } : selectorOf(component);
  return { name, ...(namespace === undefined ? {} : { namespace }), labels: { ...extraLabels, ...labels } };
}

export function isEmpty(value: unknown): boolean {
  return value === undefined || value === '' || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);
}

/** Drops the fields that are unset or empty, as `with` does in the chart. */
export function withoutEmpty(fields: object): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmpty(value)));
}
