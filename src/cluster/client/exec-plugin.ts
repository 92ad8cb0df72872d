import { execFile, type ExecFileException } from 'node:child_process';
import * as z from 'zod';
import type { ClusterEntry, ExecEntry } from './kubeconfig.js';
import { readPem } from './pem-source.js';

const OUTPUT = z.object({
  status: z
    .object({
      token: z.string().nullish(),
      clientCertificateData: z.string().nullish(),
      clientKeyData: z.string().nullish(),
      expirationTimestamp: z.iso.datetime({ offset: true }).nullish(),
    })
    .refine((status) => Boolean(status.token) || Boolean(status.clientCertificateData && status.clientKeyData)),
});

export type ExecCredential = z.infer<typeof OUTPUT>['status'];

const GROUP = 'client.authentication.k8s.io';
/** Long enough for a login in a browser. */
const TIMEOUT_MS = 180_000;
const MAX_STDERR = 300;

/** Runs a credential plugin. Its standard output is a secret and never appears in an error. */
export async function runExecPlugin(
  exec: ExecEntry,
  cluster: ClusterEntry,
  signal: AbortSignal,
): Promise<ExecCredential> {
  const title = `the credential plugin ${exec.command}`;
  if (exec.interactiveMode === 'Always')
    throw new Error(`${title} gets no standard input; log in with kubectl and set interactiveMode: IfAvailable`);
  const env = {
    ...process.env,
    ...Object.fromEntries((exec.env ?? []).map(({ name, value = '' }) => [name, value])),
    KUBERNETES_EXEC_INFO: JSON.stringify(execInfo(exec, cluster)),
  };
  const output = await new Promise<string>((resolve, reject) => {
    const options = { env, signal, timeout: TIMEOUT_MS, killSignal: 'SIGKILL' } as const;
    const child = execFile(exec.command, exec.args ?? [], options, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${title} ${explainFailure(exec, error, stderr)}`));
    });
    child.stdin?.end();
    // Plugins print login instructions there.
    if (process.stderr.isTTY) child.stderr?.pipe(process.stderr);
  });
  try {
    return OUTPUT.parse(JSON.parse(output)).status;
  } catch {
    throw new Error(`${title} did not print an ExecCredential in JSON with a token, or a client certificate and key`);
  }
}

function execInfo({ apiVersion = `${GROUP}/v1beta1`, provideClusterInfo }: ExecEntry, entry: ClusterEntry): object {
  const { 'certificate-authority': file, extensions, ...fields } = entry;
  const cluster = {
    ...fields,
    'certificate-authority-data': readPem(file, entry['certificate-authority-data'])?.toString('base64'),
    config: extensions?.find(({ name }) => name === `${GROUP}/exec`)?.['extension'] ?? null,
  };
  const spec = { interactive: false, ...(provideClusterInfo === true ? { cluster } : {}) };
  return { apiVersion, kind: 'ExecCredential', spec };
}

/** Omits the error's own message: it repeats the arguments, which may hold a client secret. */
function explainFailure({ installHint }: ExecEntry, error: ExecFileException, stderr: string): string {
  if (error.code === 'ENOENT') return `was not found; ${installHint ?? 'install it, or correct exec.command'}`;
  const how =
    error.killed === true ? `timed out after ${TIMEOUT_MS / 1_000} s` : `failed (${error.code ?? error.signal})`;
  const tail = stderr.replace(/\s+/g, ' ').trim().slice(-MAX_STDERR);
  return tail === '' ? how : `${how}: ${tail}`;
}
