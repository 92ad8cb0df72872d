import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import type { V1Container, V1Pod } from '@kubernetes/client-node';
import { systemErrorCode } from '../../../../src/util/system-error.js';
import { findHaproxy } from '../../../cases/checker-shim.js';
import type { Image } from '../images.js';
import { environmentOf, expand, unsupported } from './environment.js';
import { HOSTS_FILE } from './hosts-file.js';
import type { PodNetwork } from './network.js';
import type { Volume } from './volumes.js';

export interface ContainerOptions {
  readonly pod: V1Pod;
  readonly spec: V1Container;
  readonly image: Image;
  readonly network: PodNetwork;
  readonly volumes: readonly Volume[];
  readonly logFile: string;
  /** The file that the container sees as /dev/termination-log. */
  readonly messageFile: string;
}

export interface Container {
  readonly spec: V1Container;
  readonly ip: string;
  readonly exitCode: Promise<number>;
  /** Aborted when the process has ended. */
  readonly ended: AbortSignal;
  /** Runs a command in the container and returns its exit code. */
  exec(command: readonly string[], timeoutSeconds?: number): Promise<number>;
  /** The default is the image's stop signal. */
  kill(signal?: string): void;
}

export const KILLED = 137;
const BASE_IMAGE = [
  '/usr',
  '/bin',
  '/sbin',
  '/lib',
  '/lib64',
  '/etc/alternatives',
  '/etc/ld.so.cache',
  '/etc/passwd',
  '/etc/group',
];
const SYSTEM_FOLDERS = ['/usr/sbin', '/usr/bin', '/sbin', '/bin'];
/** The HAProxy that the tests found. Its folder also has to hold any libraries that the system lacks. */
const HAPROXY = findHaproxy() ?? '/usr/sbin/haproxy';
const HAPROXY_FOLDERS = [...new Set([dirname(HAPROXY), dirname(realpathSync(HAPROXY))])].filter(
  (path) => !SYSTEM_FOLDERS.includes(path),
);
/** Containers do not get these, so that one that cannot run `HAPROXY` fails instead of running another version. */
const OTHER_HAPROXIES = ['/usr/local/sbin', ...SYSTEM_FOLDERS]
  .map((folder) => join(folder, 'haproxy'))
  .filter((path) => existsSync(path) && realpathSync(path) !== realpathSync(HAPROXY));
const PATH = [...HAPROXY_FOLDERS, ...SYSTEM_FOLDERS].join(':');

/** Starts the container's command as PID 1, with its own root file system, in the Pod's network namespace. */
export async function startContainer(options: ContainerOptions): Promise<Container> {
  const { pod, spec, image, network, logFile } = options;
  const variables = environmentOf(pod, spec);
  const hostname = pod.metadata?.name ?? '';
  const env = { PATH: `/opt/node/bin:${PATH}`, HOSTNAME: hostname, ...image.env, ...variables };
  const expanded = (words?: string[]): string[] | undefined => words?.map((word) => expand(word, variables));
  const asUser = dropPrivileges(options);
  const log = openSync(logFile, 'a');
  const child = spawn(
    'nsenter',
    [
      ...[`--net=${network.path}`, 'bwrap', '--unshare-pid', '--as-pid-1', '--unshare-uts', '--hostname', hostname],
      ...['--info-fd', '3', '--cap-add', 'ALL', ...fileSystem(options), '--chdir', spec.workingDir ?? image.workingDir],
      ...[...asUser, ...(expanded(spec.command) ?? image.entrypoint), ...(expanded(spec.args) ?? [])],
    ],
    { env, stdio: ['ignore', log, log, 'pipe'] },
  );
  const ended = new AbortController();
  const exitCode = exitCodeOf(child).finally(() => {
    ended.abort();
    closeSync(log);
  });
  const { 'child-pid': pid } = (await json(child.stdio[3] as Readable)) as { 'child-pid': number };
  return {
    spec,
    ip: network.ip,
    exitCode,
    ended: ended.signal,
    exec: async (command, timeoutSeconds = 0) => {
      if (ended.signal.aborted) return KILLED;
      const enter = [`--target=${pid}`, '--mount', '--pid', '--net', '--uts', '--root', '--wd'];
      // Killing nsenter instead would leave an orphan that nothing reaps, and the container could never end.
      const limit = ['timeout', '--foreground', '--signal=KILL', String(timeoutSeconds)];
      return exitCodeOf(
        spawn('nsenter', [...enter, ...asUser, ...limit, ...command], { env, stdio: ['ignore', log, log] }),
      );
    },
    kill: (signal = image.stopSignal) => {
      try {
        if (!ended.signal.aborted) process.kill(pid, signal);
      } catch (error) {
        if (systemErrorCode(error) !== 'ESRCH') throw error;
      }
    },
  };
}

async function exitCodeOf(child: ReturnType<typeof spawn>): Promise<number> {
  const [code] = (await once(child, 'exit')) as [number | null];
  return code ?? KILLED;
}

function fileSystem({ spec, image, volumes, messageFile }: ContainerOptions): string[] {
  // Parent directories that bubblewrap creates by itself are closed to other users.
  const bind = (source: string, target: string, option = '--ro-bind'): string[] => [
    '--dir',
    dirname(target),
    option,
    source,
    target,
  ];
  const mounts = (spec.volumeMounts ?? []).flatMap(({ name, mountPath, subPath = '', readOnly = false }) => {
    const volume = volumes.find((candidate) => candidate.spec.name === name) ?? unsupported(name);
    const writable = !readOnly && volume.spec.emptyDir !== undefined;
    return bind(join(volume.directory, subPath), mountPath, writable ? '--bind' : '--ro-bind');
  });
  return [
    ...BASE_IMAGE.flatMap((path) => bind(path, path, '--ro-bind-try')),
    ...bind(dirname(dirname(process.execPath)), '/opt/node'),
    ...bind('/run/resolv.conf', '/etc/resolv.conf'),
    ...bind('/run/host.conf', '/etc/host.conf'),
    ...bind(HOSTS_FILE, '/etc/hosts'),
    ...['--proc', '/proc', '--dev', '/dev', '--chmod', '1777', '/dev/shm', '--perms', '1777', '--dir', '/tmp'],
    ...['--bind', messageFile, '/dev/termination-log'],
    ...image.files.flatMap(({ source, target }) => bind(source, target)),
    ...mounts,
    // After the volumes, because one at /tmp would hide a folder below it.
    ...HAPROXY_FOLDERS.flatMap((path) => bind(path, path)),
    ...OTHER_HAPROXIES.flatMap((path) => bind('/dev/null', path)),
    ...(spec.securityContext?.readOnlyRootFilesystem === true ? ['--remount-ro', '/'] : []),
  ];
}

function dropPrivileges({ pod, spec, image }: ContainerOptions): string[] {
  const context = { ...pod.spec?.securityContext, ...spec.securityContext };
  const { runAsUser = image.uid, runAsGroup = image.gid, fsGroup = runAsGroup, supplementalGroups = [] } = context;
  if (context.runAsNonRoot === true && runAsUser === 0)
    throw new Error(`${spec.name} has runAsNonRoot and would run as root`);
  const { add = [], drop } = context.capabilities ?? {};
  if (add.some((name) => name !== 'NET_BIND_SERVICE')) unsupported(context.capabilities);
  const capabilities = drop === undefined || add.length > 0 ? '-all,+net_bind_service' : '-all';
  return [
    ...[
      'setpriv',
      `--reuid=${runAsUser}`,
      `--regid=${runAsGroup}`,
      `--groups=${[fsGroup, ...supplementalGroups].join()}`,
    ],
    ...['--no-new-privs', '--inh-caps=-all', `--bounding-set=${capabilities}`, '--'],
  ];
}
