import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { loadCommandConfig } from '../command-config.js';
import { parseText } from '../config-loader.js';
import { createHaproxyChecker } from '../../check/haproxy-checker.js';
import { warn } from '../../input/summary.js';
import { PartialChecker } from '../offline/partial-checker.js';
import { type RenderConfig, USUAL_COMMAND } from '../../config/render-config.js';
import { IngressClasses } from '../../input/ingress-classes.js';
import { type ConfigOptions, type GatewayOptions, hasOwnConfig } from '../../input/options.js';
import { loadResources, type Resources } from '../../input/resources.js';
import { hasProxy } from '../../install/proxy.js';
import { withoutSupporting } from '../../manifests/gateway-kinds.js';
import { orClose } from '../../util/or-close.js';
import { UsageError } from '../../util/usage-error.js';
import type { Example, Workspace } from './api.js';
import { guardedChecker } from '../../check/local/check-guard.js';
import { readsCluster } from '../../app/startup/kube-options.js';
import { type ClusterPlaygroundOptions, startClusterPlayground } from './cluster-playground.js';
import { loadCompletions } from './completions.js';
import { Evaluator } from './evaluator.js';
import { demoFiles, loadExamples, OWN_EXAMPLE } from './examples.js';
import { type Manifest, toYaml } from './manifests.js';
import { withGeneratedSecrets } from './secrets.js';
import { type PlaygroundServer, startServer } from './server.js';
import { workspaceApi } from './workspace-api.js';
import { editableFiles } from './workspace-config.js';

export interface PlaygroundOptions extends ConfigOptions, GatewayOptions, ClusterPlaygroundOptions {
  readonly resources?: readonly string[];
  readonly runChecker?: boolean;
}

export async function playground(options: PlaygroundOptions): Promise<void> {
  const server = await (readsCluster(options) ? startClusterPlayground(options) : startPlayground(options));
  const stopped = new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
  process.stdout.write(`Open the playground at ${server.url}\nPress Ctrl+C to stop it.\n`);
  await stopped;
  await server.close();
}

/** Reads the user's files once. No request reads or writes them. */
export async function startPlayground(options: PlaygroundOptions): Promise<PlaygroundServer> {
  const loaded = await loadCommandConfig(options);
  // The page edits the text, so the templates of chart values need their lines in that.
  const config = options.values === undefined ? loaded.config : parseText(loaded);
  const files = editableFiles({ ...loaded, config });
  const notices: string[] = [];
  const hasInput =
    hasOwnConfig(options) ||
    (options.resources ?? options.ingressClass ?? options.gatewayClass ?? options.gateway) !== undefined;
  const isForHaproxy = hasProxy(config);
  const command = isForHaproxy ? haproxyCommand(config) : ownCommand(config, options);
  const own = hasInput ? [await ownExample(options, config, files, notices)] : [];
  const examples = [...own, ...(isForHaproxy ? await loadExamples() : [])];
  if (!isDeepStrictEqual(command, config.check.command))
    notices.push('The playground runs haproxy -c instead of your spec.check.command.');
  const session = { examples, notices, completions: loadCompletions(config) };
  const checker = new PartialChecker(createHaproxyChecker({ settings: { ...config.check, command } }), warn);
  const haproxyVersion = await checker.probeVersion();
  const evaluator = new Evaluator({
    config,
    configOptions: options,
    examples,
    checker: isForHaproxy ? guardedChecker(checker) : checker,
    haproxyVersion,
  });
  const server = await orClose(checker, () => startServer(options.port, workspaceApi(session, evaluator)));
  return {
    url: server.url,
    close: async () => void (await Promise.all([server.close(), evaluator.close(), checker.close()])),
  };
}

/** The guard understands only HAProxy's own check. Another command could run a file that a template wrote. */
function haproxyCommand({ check }: RenderConfig): readonly string[] {
  const [program = ''] = check.command;
  return basename(program) === 'haproxy' ? [program, ...USUAL_COMMAND.slice(1)] : USUAL_COMMAND;
}

/** No guard knows what another program does with its files, so the user has to agree. */
function ownCommand({ check }: RenderConfig, { runChecker }: PlaygroundOptions): readonly string[] {
  if (runChecker === true) return check.command;
  const effect = `the playground would run ${check.command[0]} as you, on files that anyone with its URL can write`;
  throw new UsageError(`${effect}; add --run-checker to allow that`);
}

async function ownExample(
  { resources = demoFiles(), ...options }: PlaygroundOptions,
  config: RenderConfig,
  files: Workspace['files'],
  notices: string[],
): Promise<Example> {
  const classes = adoptingClasses(config, options, notices);
  const loaded = loadResources({ ...options, resources, validate: 'warn' }, config, classes);
  loaded.summary.print();
  const objects = await withGeneratedSecrets(editorObjects(loaded, config));
  if (objects.some(({ kind }) => kind === 'Secret')) notices.push('Your Secrets are shown with generated data.');
  const sources = config.components.flatMap((component) => component.sources);
  const reviewed = config.watchedResources.filter(({ alias, review }) => review && sources.includes(alias));
  const served = objects.filter((object) => isServed(object, loaded, classes));
  const candidates = reviewed.flatMap((resource) => served.find(({ kind }) => kind === resource.kind) ?? []);
  const routing = candidates.filter(
    ({ kind }) => kind === 'Ingress' || reviewed.some((one) => one.kind === kind && one.ownership?.by === 'parent'),
  );
  const change = [...routing, ...candidates].slice(0, 1);
  return {
    id: OWN_EXAMPLE,
    title: 'Your files',
    description: 'Edit the proposed change, an object or a template. Nothing is written to disk.',
    openFile: Object.keys(files)[0] ?? '',
    workspace: { example: OWN_EXAMPLE, files, objects: toYaml(objects), change: toYaml(change), operation: 'apply' },
  };
}

function isServed(
  manifest: Manifest,
  { cluster, gateways }: Resources,
  classes: Pick<IngressClasses, 'whyNotServed'>,
): boolean {
  const { name = '', namespace = '' } = manifest.metadata as { name?: string; namespace?: string };
  const object = { ...manifest, name, namespace, text: JSON.stringify(manifest) };
  return (classes.whyNotServed(object, cluster) ?? gateways.whyNotServed(object)) === undefined;
}

/** Ingresses that were written for another controller are there to be tried, unless a class of rendergate is given. */
function adoptingClasses(
  config: RenderConfig,
  { ingressClass }: Pick<PlaygroundOptions, 'ingressClass'>,
  notices: string[],
): Pick<IngressClasses, 'assumed' | 'whyNotServed'> {
  const given = new IngressClasses(config, ingressClass);
  return {
    assumed: (objects = []) => {
      const names = given.missing(objects);
      if (names.length === 0) return given.assumed(objects);
      notices.push(
        `Your files have no IngressClass of rendergate, so it serves ${names.length === 1 ? 'the class' : 'the classes'} ${names.join(', ')} here. To choose, start with --ingress-class NAME.`,
      );
      return new IngressClasses(config, names).assumed(objects);
    },
    whyNotServed: (object, cluster) => given.whyNotServed(object, cluster),
  };
}

/** Leaves out the ConfigMaps that no Gateway refers to, which can be large. */
function editorObjects({ cluster, objects }: Resources, config: RenderConfig): Manifest[] {
  const aliases = new Set(withoutSupporting(config.watchedResources).map(({ alias }) => alias));
  const used = new Set(objects.map(({ kind, namespace, name }) => `${kind} ${namespace || 'default'}/${name}`));
  // An object is stored once for each watch that selects it.
  const stored = new Map<string, Manifest>();
  for (const { alias, namespace, name, text = '' } of cluster.objects()) {
    const object = JSON.parse(text) as Manifest;
    const key = `${object.kind} ${namespace}/${name}`;
    if (object.kind !== 'ConfigMap' || aliases.has(alias) || used.has(key))
      stored.set(`${object.apiVersion} ${key}`, object);
  }
  return [...stored.values()];
}
