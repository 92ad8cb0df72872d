import type { RenderConfig } from '../../config/render-config.js';
import type { StoredObject } from '../../store/canonical.js';
import { parseInputKey } from '../protocol/keys.js';
import { RenderSuspended } from '../protocol/need.js';
import { isSecretAlias } from '../session/private-reads.js';
import type { ReadableRender } from '../session/tracked-reads.js';

/** Shorter words occur in any line by accident. */
const SHORTEST_WORD = 4;

/** Masks the values of the Secrets behind these reads. A template may write them to an output that is not `sensitive`. */
export function secretMask(
  config: RenderConfig,
  render: ReadableRender,
  reads: readonly string[],
): (text: string) => string {
  const values = reads.flatMap((input) => secretsBehind(config, render, input)).flatMap(valuesOf);
  const words = values.flatMap((value) => value.split(/[\s'"\\]+/)).filter((word) => word.length >= SHORTEST_WORD);
  const longestFirst = [...new Set(words)].sort((one, other) => other.length - one.length);
  return (text) => longestFirst.reduce((masked, word) => masked.replaceAll(word, '…'), text);
}

function secretsBehind(config: RenderConfig, render: ReadableRender, input: string): readonly StoredObject[] {
  const [kind = '', alias = '', ...key] = parseInputKey(input);
  if (!['find', 'get', 'list'].includes(kind) || !isSecretAlias(config, alias)) return [];
  const snapshot = render.snapshot(alias);
  const found = kind === 'find' ? [snapshot.find(key[0] ?? '', key[1] ?? '')] : snapshot.get(key);
  const secrets = found.filter((secret) => secret !== undefined);
  if (render.bodies === undefined) return secrets;
  return render.bodies.withBodies(alias, secrets, (needs) => {
    throw new RenderSuspended(needs);
  });
}

function valuesOf(secret: StoredObject): readonly string[] {
  const stringsAt = (field: string): string[] => Object.values(Object(secret[field]) as object).map(String);
  const encoded = stringsAt('data');
  const decoded = encoded.map((value) => Buffer.from(value, 'base64').toString());
  return [...encoded, ...decoded, ...stringsAt('stringData')];
}
