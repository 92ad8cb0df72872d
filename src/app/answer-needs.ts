import type { Cluster } from '../cluster/cluster.js';
import type { HttpInputs } from '../http/http-inputs.js';
import { findKey } from '../render/protocol/keys.js';
import type { Answer, HttpNeed, Need, ObjectAnswer, ObjectNeed } from '../render/protocol/need.js';

export interface AnswerSources {
  readonly cluster: Pick<Cluster, 'read'>;
  /** Undefined if templates may not fetch URLs. */
  readonly inputs: Pick<HttpInputs, 'provide'> | undefined;
  readonly assumed?: ReadonlyMap<string, string> | undefined;
}

/** Reads the objects and URLs that a render is waiting for. Undefined if the signal aborts first. */
export async function answerNeeds(
  needs: readonly Need[],
  { cluster, inputs, assumed }: AnswerSources,
  signal: AbortSignal,
): Promise<readonly Answer[] | undefined> {
  const objects = needs.filter((need): need is ObjectNeed => need.kind === 'object');
  const allUrls = needs.filter((need): need is HttpNeed => need.kind === 'http');
  const urls = allUrls.filter(({ url }) => assumed?.has(url) !== true);
  const known = allUrls.flatMap(({ key, url }): Answer[] => {
    const text = assumed?.get(url);
    return text === undefined ? [] : [{ kind: 'http', key, content: { text, authority: '', version: 1 } }];
  });
  const [read, fetched] = await Promise.all([
    objects.length === 0 ? [] : cluster.read(objects, signal),
    urls.length === 0 ? [] : inputs?.provide(urls, signal),
  ]);
  return read === undefined || fetched === undefined ? undefined : [...read.map(objectAnswer), ...known, ...fetched];
}

function objectAnswer(object: Omit<ObjectAnswer, 'kind' | 'key'>): ObjectAnswer {
  return { ...object, kind: 'object', key: findKey(object.alias, object.namespace, object.name) };
}
