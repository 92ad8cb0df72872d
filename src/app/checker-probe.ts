import { request } from 'node:http';

/** A checker that is receiving a large file set on a busy node can take seconds to answer. */
const PROBE_MS = 20_000;

/** For an exec probe: exit code 0 if a checker answers at the socket, else 1. */
export async function probeChecker(socket: string): Promise<void> {
  const signal = AbortSignal.timeout(PROBE_MS);
  const status = await new Promise<number | undefined>((resolve) => {
    const req = request({ socketPath: socket, path: '/healthz', agent: false, signal }, (res) => {
      res.resume();
      resolve(res.statusCode);
    });
    req.on('error', () => resolve(undefined));
    req.end();
  });
  if (status === 200) return;
  process.stderr.write(`error: no checker answers at ${socket}\n`);
  process.exitCode = 1;
}
