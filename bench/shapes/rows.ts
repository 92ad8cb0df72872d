// How each job grows when a cluster of one shape has ten times the objects.
import { spawnSync } from 'node:child_process';
import { cpSync, realpathSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { issue } from '../../test/controller/tls-objects.js';
import { startHaproxy } from '../../test/support/haproxy.js';
import { tlsSecret } from '../../test/support/objects.js';
import { CLI } from '../../test/support/project.js';
import { until } from '../../test/support/until.js';
import { cpuMsOf, memoryOf, untilIdle } from '../creation/process-usage.js';
import type { Manifest } from '../data.js';
import { type Operation, reviewOf, verdictOf } from '../review-request.js';
import { atMost, type Row } from '../table.js';
import { configWith, manifestDirectory, serve, type Server, temporaryDirectory } from '../tls/server.js';
import { CERTIFICATE, clusterOf, podsOf, type Shape, SHAPES } from './clusters.js';
import { type Figure, figuresOf, rowName, type ShapeName } from './names.js';

const SMALL = 200;
const LARGE = 2_000;
/** A cost that is the product of the objects and their shared input would grow a hundredfold. */
const MAX_GROWTH = LARGE / SMALL;
/** No Ingress rebuilds the expressions of the others on its host. */
const MAX_REWRITES_GROWTH = 2;
const ROUNDS = 3;

type Sample = Partial<Record<Figure, number>>;

export async function shapeRows(name: ShapeName): Promise<readonly Row[]> {
  const small = await measure(name, SMALL);
  const large = await measure(name, LARGE);
  return figuresOf(name).map((figure) => {
    const few = small[figure] ?? Number.NaN;
    const many = large[figure] ?? Number.NaN;
    const isReview = name === 'rewrites' && (figure === 'create' || figure === 'delete');
    const unit = figure === 'haproxy-memory' ? 'MiB' : 'ms of CPU';
    const note = `${many.toFixed(0)} ${unit} with ${LARGE} objects, and ${few.toFixed(0)} with ${SMALL}`;
    return atMost(rowName(name, figure), many / few, isReview ? MAX_REWRITES_GROWTH : MAX_GROWTH, 'x', note);
  });
}

async function measure(name: ShapeName, size: number): Promise<Sample> {
  const shape = SHAPES[name];
  const cluster = clusterOf(shape, size);
  const resources = manifestDirectory(cluster as Manifest[]);
  const certificate = async (): Promise<object> => tlsSecret(CERTIFICATE, await issue('wildcard', ['*.example.com']));
  const changing = { pods: podsOf(shape, size, 0), certificate: await certificate() };
  for (const [file, object] of Object.entries(changing)) put(resources, file, object);
  const config = configWith({ extraContext: shape.settings?.(size) ?? {} });
  const commands = commandCosts(name, config, resources, [...cluster, ...Object.values(changing)]);

  const server = await serve({ config, resources });
  const create = await leastCpuMs(server, (round) => review(server, 'CREATE', shape.object(size + round, 0)));
  const remove = await leastCpuMs(server, (round) => review(server, 'DELETE', shape.object(1 + round, 0)));
  const store = async (file: string, object: object): Promise<void> => {
    const before = realpathSync(server.current);
    put(resources, file, object);
    await until(() => realpathSync(server.current) !== before, 120_000, `the publication of the ${file}`);
  };
  const endpoint = await leastCpuMs(server, (round) => store('pods', podsOf(shape, size, 0, 1 + round)));
  const renewal = await leastCpuMs(server, async () => store('certificate', await certificate()));
  await server.stop();

  const haproxy = await startHaproxy(server.current);
  const { anonymousMib } = await memoryOf([haproxy.pid]);
  await haproxy.stop();
  return { ...commands, create, delete: remove, endpoint, renewal, 'haproxy-memory': anonymousMib };
}

function put(directory: string, file: string, object: object): void {
  writeFileSync(join(directory, '.next'), JSON.stringify(object));
  renameSync(join(directory, '.next'), join(directory, `${file}.json`));
}

/** Of the server and its checks. The least of the rounds has no audit in it. */
async function leastCpuMs({ pid }: Server, act: (round: number) => Promise<void>): Promise<number> {
  await untilIdle([pid]);
  const costs = [];
  for (let round = 0; round < ROUNDS; round++) {
    const before = cpuMsOf([pid]);
    await act(round);
    costs.push(cpuMsOf([pid]) - before);
  }
  return Math.min(...costs);
}

async function review(server: Server, operation: Operation, object: object): Promise<void> {
  const manifest = object as Manifest;
  const body = reviewOf(operation, manifest, operation === 'DELETE' ? manifest : null, { dryRun: true });
  const { allowed, message } = verdictOf((await server.post(JSON.parse(body), '29s')).text);
  if (!allowed) throw new Error(`${operation} was not allowed: ${message}`);
}

function commandCosts(name: ShapeName, config: string, resources: string, objects: readonly object[]): Sample {
  const shape: Shape = SHAPES[name];
  const scratch = temporaryDirectory();
  const changed = scratch.folder('changed');
  const change = scratch.folder('change');
  const added = shape.object(LARGE + 1, 1);
  cpSync(resources, changed, { recursive: true });
  for (const directory of [changed, change]) put(directory, 'added', added);
  const ofNginx = JSON.stringify(objects.slice(1))
    .replaceAll('"ingressClassName":"haproxy"', '"ingressClassName":"nginx"')
    .replaceAll('"rendergate.dev/', '"nginx.ingress.kubernetes.io/');
  const inputs = ['--config', config, '--resources', resources];
  const lines: Partial<Record<Figure, string[]>> = {
    render: [...inputs, '-o', scratch.folder('output')],
    review: [...inputs, '-f', change],
    explain: [...inputs, '--url', 'http://api.example.com/1/v0'],
    routes: inputs,
    diff: ['--config', config, resources, changed],
    migrate: ['--resources', manifestDirectory(JSON.parse(ofNginx) as Manifest[])],
  };
  const measured = figuresOf(name).filter((figure) => figure in lines);
  return Object.fromEntries(measured.map((command) => [command, commandCpuMs(command, lines[command] ?? [])]));
}

/** Exit code 1 reports a finding, such as a URL without a route. */
function commandCpuMs(command: string, words: readonly string[]): number {
  const before = cpuMsOf([process.pid]);
  const stdio = ['ignore', 'ignore', 'pipe'] satisfies ('ignore' | 'pipe')[];
  const { status, stderr } = spawnSync(process.execPath, [CLI, command, ...words], { stdio, maxBuffer: Infinity });
  if (status !== 0 && status !== 1) throw new Error(`${command} ended with ${status}: ${String(stderr).slice(-500)}`);
  return cpuMsOf([process.pid]) - before;
}
