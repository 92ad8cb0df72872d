import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { PROJECT_ROOT } from '../support/project.js';

/** A node with a real kubelet, and the control plane that runs on it. */
export interface Machine {
  /** Runs a shell script as root on the node. */
  shell(script: string): ChildProcessWithoutNullStreams;
  /** Runs a program of this machine, such as kubectl, with the cluster's kubeconfig. */
  client(program: string, args: readonly string[]): ChildProcessWithoutNullStreams;
  start(): Promise<void>;
  /** Kills every process. The disk stays. */
  cutPower(): Promise<void>;
  remove(): Promise<void>;
}

/** Where prepare.sh unpacks the container runtime. */
const RUNTIME = '/var/cache/rendergate/programs/runtime';

export function localMachine(directory: string, archives: readonly string[]): Machine {
  const programs = ['usr/bin', 'usr/sbin', 'coredns/bin'].map((folder) => join(RUNTIME, folder));
  const PATH = [...programs, process.env['PATH'], '/usr/sbin'].join(':');
  const env = { PATH, CNI_PATH: join(RUNTIME, 'usr/lib/cni'), HOME: '/var/lib', KUBECONFIG: '/var/lib/kubeconfig' };
  let [node, pid]: [ChildProcessWithoutNullStreams | undefined, string] = [undefined, ''];
  const client: Machine['client'] = (program, args) =>
    spawn('nsenter', ['--target', pid, '--all', program, ...args], { env });
  const cutPower = async () => {
    if (node === undefined || node.exitCode !== null) return;
    node.stdin.end();
    await once(node, 'exit');
  };
  return {
    client,
    shell: (script) => client('sh', ['-ec', script]),
    async start() {
      node = spawn('bash', [join(PROJECT_ROOT, 'test/node/run-node.sh'), directory, ...archives], { env });
      node.stderr.pipe(process.stderr);
      const [line] = await Promise.race([once(node.stdout, 'data'), once(node, 'exit')]);
      if (!Buffer.isBuffer(line)) throw new Error('the node did not start');
      pid = line.toString().trim();
    },
    cutPower,
    remove: cutPower,
  };
}

export function kindMachine(directory: string, archives: readonly string[]): Machine {
  const name = 'rendergate-test';
  const container = `${name}-control-plane`;
  const env = { ...process.env, KUBECONFIG: join(directory, 'kubeconfig') };
  const run = (program: string, ...args: string[]) => void execFileSync(program, args, { env, stdio: 'inherit' });
  let exists = false;
  return {
    client: (program, args) => spawn(program, args, { env }),
    shell: (script) => spawn('docker', ['exec', container, 'sh', '-ec', script]),
    async start() {
      if (exists) return run('docker', 'start', container);
      run('kind', 'create', 'cluster', '--name', name, '--wait', '5m');
      exists = true;
      for (const archive of archives) run('kind', 'load', 'image-archive', '--name', name, archive);
    },
    cutPower: async () => run('docker', 'kill', container),
    remove: async () => run('kind', 'delete', 'cluster', '--name', name),
  };
}
