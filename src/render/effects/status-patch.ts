import { refuseDeepNesting } from '../../store/canonical.js';
import { JsonTooLarge, jsonValue } from '../../store/json-value.js';
import { shown, TemplateFault } from '../../template/faults.js';
import { STATUS_VARIANTS } from '../protocol/status.js';
import { isRecord } from '../../util/is-record.js';

/** For all variants together. The largest status of a Gateway needs about half of it, and one variant has to fit in etcd. */
const MAX_CHARACTERS = 1_048_576;
const USAGE = `status() takes an object with some of ${STATUS_VARIANTS.join(', ')}, each with fields of the status`;

/** The patch as canonical JSON, detached from what the template may still change. Throws TemplateFault. */
export function statusText(value: unknown): string {
  const text = JSON.stringify(detached(value) ?? null);
  const patch = JSON.parse(text) as unknown;
  if (!isRecord(patch)) throw new TemplateFault(`${USAGE}, not ${shown(text)}`);
  const entries = Object.entries(patch);
  const unknown = entries.find(([name]) => !(STATUS_VARIANTS as readonly string[]).includes(name));
  if (unknown !== undefined) throw new TemplateFault(`${USAGE}, not ${shown(unknown[0])}`);
  const [bare] = entries.find(([, fields]) => !isRecord(fields)) ?? [];
  if (bare !== undefined) throw new TemplateFault(`${USAGE}; ${bare} is not an object`);
  if (entries.length === 0) throw new TemplateFault(`${USAGE}; it got none`);
  return text;
}

/** Copies the value and limits its size and depth, because the main thread processes it recursively. */
function detached(value: unknown): unknown {
  try {
    const copy = jsonValue(value, { left: MAX_CHARACTERS });
    refuseDeepNesting(JSON.stringify(copy ?? null));
    return copy;
  } catch (error) {
    if (error instanceof JsonTooLarge) throw new TemplateFault(`status() got more than ${MAX_CHARACTERS} characters`);
    if (error instanceof RangeError)
      throw new TemplateFault('status() got a value that contains itself, or is too deep');
    throw new TemplateFault(`status(): ${error instanceof Error ? error.message : 'no JSON'}`);
  }
}
