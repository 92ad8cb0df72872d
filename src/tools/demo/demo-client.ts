import { join } from 'node:path';
import type { Agent } from 'undici';
import { groupOf, versionOf } from '../../cluster/client/api-group.js';
import { readInput } from '../../input/read-input.js';
import { titleOf } from '../../input/summary.js';
import type { ManifestObject } from '../../manifests/manifest.js';
import { type Operation, reviewBody } from '../offline/admission-request.js';

export interface DemoChange extends ManifestObject {
  readonly operation: Operation;
  /** What this change is, for the reader. */
  readonly says: string;
  /** The AdmissionReview. */
  readonly body: string;
}

export interface DemoAnswer {
  readonly uid: string;
  readonly allowed: boolean;
  readonly warnings?: readonly string[];
  readonly status:
    | {
        readonly code: number;
        readonly reason: string;
        readonly message: string;
        readonly details?: { readonly retryAfterSeconds: number };
      }
    | undefined;
}

export function readChange(
  folder: string,
  { file, operation, says }: Pick<DemoChange, 'operation' | 'says'> & { readonly file: string },
  manifests: string,
): DemoChange {
  const read = (path: string): ManifestObject[] =>
    readInput(path, { flag: '-f', watched: [], namespace: undefined }).objects;
  const [object] = read(join(folder, file));
  if (object === undefined) throw new Error(`${file} holds no object`);
  const stored = read(manifests).find((one) => titleOf(one) === titleOf(object)) ?? object;
  const oldObject: unknown = operation === 'CREATE' ? null : JSON.parse(stored.text);
  const resource = { group: groupOf(object), version: versionOf(object), resource: `${object.kind.toLowerCase()}s` };
  const body = reviewBody(object, operation, { resource, userInfo: { username: 'demo' }, oldObject });
  return { ...object, operation, says, body };
}

/** Posts a change with the agent, which must trust the server's CA. */
export async function postReview(
  agent: Agent,
  port: number,
  { body }: DemoChange,
  timeout: string,
): Promise<DemoAnswer> {
  const answer = await agent.request({
    origin: `https://localhost:${port}`,
    path: `/validate?timeout=${timeout}`,
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  });
  return ((await answer.body.json()) as { response: DemoAnswer }).response;
}
