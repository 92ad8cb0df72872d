import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { dump } from 'js-yaml';
import { request } from 'undici';
import { DEBOUNCE_MS, type Evaluation, type Session } from '../src/tools/playground/api.js';
import { packageRoot } from '../src/util/package-root.js';
import { ingress, placeOf } from './data.js';
import { HttpsClient } from './https-client.js';
import { reviewOf, verdictOf } from './review-request.js';
import { serveCluster } from './served.js';
import { median, medianRatio } from './statistics.js';
import { reported, type Row } from './table.js';

/** Each has a Service and an EndpointSlice, which makes 300 objects. */
const INGRESSES = 100;
const WARM_UP = 20;
const EDITS = 60;

/** Sends each change to the webhook and to the playground. No two changes are equal, so both run the real checker. */
export async function playgroundRows(): Promise<readonly Row[]> {
  const served = await serveCluster(INGRESSES, () => ({ program: 'haproxy' }));
  const client = new HttpsClient(served.port, served.ca, 1);
  const args = [join(packageRoot(), 'dist/bin/rendergate.js'), 'playground', '--resources', served.resources];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const [output] = await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]);
    const url = new URL(/http\S+/.exec(String(output))?.[0] ?? 'the playground did not start');
    const workspace = (await call<Session>(url, 'session')).examples[0]?.workspace;
    const reviews: number[] = [];
    const edits: number[] = [];
    for (let version = 1; version <= WARM_UP + EDITS; version++) {
      const place = placeOf(version % INGRESSES);
      const object = ingress(place, version);
      const body = reviewOf('UPDATE', object, ingress(place, 0), { dryRun: true });
      const review = await client.post('/validate?timeout=10s', body);
      const change = dump(object);
      const started = performance.now();
      const { verdict, outputs } = await call<Evaluation>(url, 'evaluate', { ...workspace, change });
      const elapsed = performance.now() - started;
      if (!verdictOf(review.text).allowed || verdict?.allowed !== true || outputs[0]?.status !== 'changed')
        throw new Error(`expected an allowed change of the output: ${verdict?.text} ${review.text}`);
      if (version <= WARM_UP) continue;
      reviews.push(review.ms);
      edits.push(elapsed);
    }
    const note = `${EDITS} edits over HTTP; real checker; without the debounce of ${DEBOUNCE_MS} ms and the browser`;
    return [
      reported('playground-edit-300', medianRatio(edits, reviews), 'x a webhook review', note),
      reported('playground-edit-300-ms', median(edits), 'ms', `a webhook review took ${median(reviews).toFixed(1)} ms`),
    ];
  } finally {
    child.kill();
    await client.close();
    await served.close();
  }
}

async function call<T>({ origin, hash }: URL, name: string, body?: object): Promise<T> {
  const headers = { authorization: hash.replace('#token=', 'Bearer '), 'content-type': 'application/json' };
  const options = body === undefined ? {} : ({ method: 'POST', body: JSON.stringify(body) } as const);
  return (await (await request(`${origin}/api/${name}`, { headers, ...options })).body.json()) as T;
}
