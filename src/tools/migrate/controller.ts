// Finds installations of ingress-nginx, with their flags and ConfigMaps, in a file or in a cluster.
import type { ApiClient } from '../../cluster/client/api-client.js';
import { hasStatus } from '../../cluster/client/api-error.js';
import { listObjects } from '../../cluster/client/list-objects.js';
import { objectPath } from '../../cluster/client/object-path.js';
import { readInput } from '../../input/read-input.js';
import { examples, warn } from '../../input/summary.js';
import { valuesAt } from '../../store/json-path.js';
import { isRecord } from '../../util/is-record.js';
import { messageOf } from '../../util/system-error.js';
import { UsageError } from '../../util/usage-error.js';
import { listAt, stringsAt } from './ingress.js';

type Data = ReadonlyMap<string, string>;

export interface Controller {
  /** The kind, namespace and name of its workload, or else of its ConfigMap. */
  readonly name: string;
  /** By name, without dashes. Undefined if only the ConfigMap is known. */
  readonly flags: Data | undefined;
  /** The container image of its workload. */
  readonly image?: string;
  readonly settings: Data;
  /** The ConfigMaps that flags and settings name, by "namespace/name", if they were found. */
  readonly referenced: ReadonlyMap<string, Data>;
  /** The Service that `--publish-service` names, if it was found. */
  readonly service?: unknown;
}

interface Manifest {
  readonly namespace: string;
  readonly name: string;
  readonly text?: string | undefined;
}

interface Workload {
  readonly name: string;
  readonly flags: Data;
  readonly image: string;
}

type ConfigMapReader = (reference: string) => Data | undefined | Promise<Data | undefined>;

const CONFIG_MAP = { apiVersion: 'v1', kind: 'ConfigMap', resource: 'configmaps' };
const SERVICE = { apiVersion: 'v1', kind: 'Service', resource: 'services' };
const WORKLOADS = [
  { apiVersion: 'apps/v1', kind: 'Deployment', resource: 'deployments' },
  { apiVersion: 'apps/v1', kind: 'DaemonSet', resource: 'daemonsets' },
];
const REFERENCES = ['add-headers', 'proxy-set-headers', 'tcp-services-configmap', 'udp-services-configmap'];
const OBJECT_KEY = /^([a-z0-9-]+)\/([a-z0-9][a-z0-9.-]*)$/;
const MANIFEST = 'a manifest, such as the output of "kubectl get configmap NAME -o yaml"';
const HINT = "pass the controller's ConfigMap and Deployment with --configmap";

/** Reads a ConfigMap, or manifests with the controller's workload and ConfigMaps. Throws UsageError. */
export async function controllersInFile(path: string, namespace: string | undefined): Promise<Controller[]> {
  const input = readInput(path, { flag: '--configmap', watched: [CONFIG_MAP, SERVICE, ...WORKLOADS], namespace });
  const [error] = [...input.errors, ...input.warnings];
  if (error !== undefined) throw new UsageError(`${error}; --configmap takes ${MANIFEST}`);
  const configMaps = input.objects.filter(({ kind }) => kind === CONFIG_MAP.kind);
  for (const one of configMaps) {
    const [data = null] = valuesAt(JSON.parse(one.text), ['data']);
    if (data !== null && !isRecord(data))
      throw new UsageError(`${one.file}: data of ConfigMap ${one.name} is not a mapping; write it as "key: value"`);
  }
  // Manifests often leave the namespace to kubectl or Helm.
  const find = (reference: string, among: readonly Manifest[] = configMaps): Manifest | undefined =>
    among.find((one) => nameOf(one) === reference) ??
    among.find((one) => reference.endsWith(`/${one.name}`) && (one.namespace === '' || reference[0] === '/'));
  const read = (reference: string): Data | undefined => {
    const found = find(reference);
    return found && dataOf(found);
  };
  const workloads = input.objects.flatMap((one) => workloadOf(one.kind, one));
  for (const { name, flags } of workloads) {
    const reference = flags.get('configmap');
    if (reference !== undefined && find(reference) === undefined)
      throw new UsageError(`${path} lacks ConfigMap ${reference}, which ${name} reads; add it to the file`);
  }
  const services = input.objects.filter(({ kind }) => kind === SERVICE.kind);
  const readService = (reference: string): unknown =>
    JSON.parse(find(reference, services)?.text ?? 'null') ?? undefined;
  if (workloads.length > 0) return Promise.all(workloads.map((one) => controllerOf(one, read, readService)));

  const named = configMaps.flatMap((one) => REFERENCES.flatMap((key) => find(dataOf(one).get(key) ?? '') ?? []));
  const [own, ...others] = configMaps.filter((one) => !named.includes(one));
  if (own === undefined) throw new UsageError(`${path} has no ConfigMap; pass ${MANIFEST}`);
  if (others.length > 0) {
    const names = examples([own, ...others].map(nameOf));
    throw new UsageError(`${path} has several ConfigMaps (${names}); keep the controller's, or add its Deployment`);
  }
  const settings = dataOf(own);
  return [{ name: `ConfigMap ${nameOf(own)}`, flags: undefined, settings, referenced: await readAll(settings, read) }];
}

/** Warns about what it cannot read, because the Ingresses can be assessed without it. */
export async function controllersInCluster(client: ApiClient): Promise<Controller[]> {
  // The report says so if it needs the Service and lacks it.
  const readService = async (reference: string): Promise<unknown> => {
    const [, namespace, name] = OBJECT_KEY.exec(reference) ?? [];
    if (namespace === undefined || name === undefined) return undefined;
    return client.json({ path: objectPath(SERVICE, namespace, name) }).catch(() => undefined);
  };
  const read = async (reference: string): Promise<Data | undefined> => {
    const [, namespace, name] = OBJECT_KEY.exec(reference) ?? [];
    if (namespace === undefined || name === undefined) return undefined;
    return client.json({ path: objectPath(CONFIG_MAP, namespace, name) }).then(
      (object) => stringsAt(object, 'data'),
      (error: unknown) => (hasStatus(error, 404) ? new Map<string, string>() : Promise.reject(error as Error)),
    );
  };
  const controllers: Controller[] = [];
  for (const type of WORKLOADS) {
    try {
      const { changes } = await listObjects(client, { ...type, alias: type.resource, optional: false });
      for (const workload of changes.flatMap((one) => workloadOf(type.kind, one)))
        controllers.push(await controllerOf(workload, read, readService));
    } catch (error) {
      warn(`cannot read the settings of ingress-nginx from ${type.resource}: ${messageOf(error)}; ${HINT}`);
    }
  }
  return controllers;
}

async function controllerOf(
  { name, flags, image }: Workload,
  read: ConfigMapReader,
  readService: (reference: string) => unknown,
): Promise<Controller> {
  const settings = (await read(flags.get('configmap') ?? '')) ?? new Map<string, string>();
  const referenced = await readAll(new Map([...settings, ...flags]), read);
  return { name, flags, image, settings, referenced, service: await readService(flags.get('publish-service') ?? '') };
}

async function readAll(settings: Data, read: ConfigMapReader): Promise<Map<string, Data>> {
  const found = new Map<string, Data>();
  for (const reference of REFERENCES.flatMap((key) => settings.get(key)?.trim() ?? [])) {
    const data = await read(reference);
    if (data !== undefined) found.set(reference, data);
  }
  return found;
}

function workloadOf(kind: string, manifest: Manifest): Workload[] {
  const containers = listAt(JSON.parse(manifest.text ?? '{}'), 'spec', 'template', 'spec', 'containers');
  const commands = containers.map((container) => ({
    words: [...listAt(container, 'command'), ...listAt(container, 'args')].map(String),
    image: String(valuesAt(container, ['image'])[0]),
  }));
  const found = commands.find(
    ({ words, image }) =>
      words.some((word) => /(^|\/)nginx-ingress-controller$/.test(word)) || /ingress-nginx\/controller\b/.test(image),
  );
  if (found === undefined) return [];
  const words = found.words.map((word) => word.replaceAll('$(POD_NAMESPACE)', manifest.namespace));
  const flags = words.flatMap((word, index): [string, string][] => {
    const [, name, value] = /^--?([\w-]+)(?:=(.*))?$/s.exec(word) ?? [];
    const next = words[index + 1] ?? '-';
    return name === undefined ? [] : [[name, value ?? (next.startsWith('-') ? 'true' : next)]];
  });
  return [{ name: `${kind} ${nameOf(manifest)}`, flags: new Map(flags), image: found.image }];
}

function dataOf({ text = '{}' }: Manifest): Data {
  return stringsAt(JSON.parse(text), 'data');
}

function nameOf({ namespace, name }: Manifest): string {
  return namespace === '' ? name : `${namespace}/${name}`;
}
