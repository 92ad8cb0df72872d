import { isRecord } from '../../util/is-record.js';

export const APPLY_PATCH = 'application/apply-patch+yaml';

/** Legal in a JSON string, but a YAML parser rejects them or takes them for a line break or a byte order mark. */
const UNSAFE_IN_YAML = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;
/** JSON.stringify escapes only unpaired surrogates. An escaped backslash is matched in order to skip it. */
const LONE_SURROGATE = /\\\\|\\ud[89a-f][0-9a-f]{2}/g;

type Fields = Readonly<Record<string, unknown>>;

/** The text of a server-side apply: JSON that means the same to the API server, which parses it as YAML. */
export function applyBody(object: unknown): string {
  // The server's JSON parser also replaces an unpaired surrogate with U+FFFD.
  return JSON.stringify(isRecord(object) ? withoutStringData(object) : object)
    .replace(LONE_SURROGATE, (escape) => (escape === '\\\\' ? escape : '\ufffd'))
    .replace(UNSAFE_IN_YAML, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/**
 * Applying a Secret's `stringData` gives no ownership of the keys in `data`, so a removed key would stay. Fields of a
 * wrong type are left for the server to reject.
 */
function withoutStringData(object: Fields): Fields {
  const { stringData, ...rest } = object;
  const data = rest['data'] ?? {};
  const isSecret = rest['apiVersion'] === 'v1' && rest['kind'] === 'Secret';
  if (!isSecret || !isRecord(stringData) || !isRecord(data)) return object;
  const encoded: [string, string][] = [];
  for (const [key, value] of Object.entries(stringData)) {
    const text = value ?? '';
    if (typeof text !== 'string') return object;
    encoded.push([key, Buffer.from(text).toString('base64')]);
  }
  return { ...rest, data: { ...data, ...Object.fromEntries(encoded) } };
}
