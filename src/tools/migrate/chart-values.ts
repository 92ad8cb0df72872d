import { overlay } from '../../install/values.js';
import { valuesAt } from '../../store/json-path.js';
import { isRecord } from '../../util/is-record.js';
import { listAt } from './ingress.js';

/** The result for one ConfigMap key or flag. It leaves out the value, which can be a key or a password. */
export interface Setting {
  readonly name: string;
  /** `unneeded`: rendergate behaves the same without a value. */
  readonly status: 'translated' | 'unneeded' | 'unsupported';
  readonly message?: string | undefined;
}

export type Outcome = Omit<Setting, 'name'>;

export const TRANSLATED: Outcome = { status: 'translated' };
export const UNNEEDED: Outcome = { status: 'unneeded' };

export function unsupported(message = 'is not supported'): Outcome {
  return { status: 'unsupported', message };
}

export function invalid(expected: string): Outcome {
  return unsupported(`has an invalid value; expected ${expected}`);
}

/** Collects the chart values that replace one installation of ingress-nginx. */
export class ChartValues {
  readonly settings: Setting[] = [];
  #values: unknown = { ingressClass: { compatibility: 'ingress-nginx' } };

  set(path: readonly string[], value: unknown): Outcome {
    const patch = path.reduceRight((inner, key) => ({ [key]: inner }), value);
    this.#values = overlay(this.#values, patch, 'keep');
    return TRANSLATED;
  }

  setDefaultAnnotation(key: string, value: string): Outcome {
    return this.set(['extraContext', 'defaultAnnotations', key], value);
  }

  get(path: readonly string[]): unknown {
    return valuesAt(this.#values, path)[0];
  }

  append(path: readonly string[], ...items: readonly string[]): Outcome {
    return this.set(path, [...new Set([...listAt(this.#values, ...path), ...items])]);
  }

  record(name: string, status: Setting['status'], message?: string): void {
    this.settings.push({ name, status, message });
  }

  toObject(): object {
    return this.#values as object;
  }

  /**
   * Without two things that say nothing about any Ingress. The local HAProxy may lack a cipher of the TLS directives.
   * And `routeMetrics` needs files that a configuration has only if it was loaded with that setting.
   */
  trialSettings(): object {
    const settings = this.get(['extraContext']);
    if (!isRecord(settings)) return {};
    const directives = Object.entries(isRecord(settings['global']) ? settings['global'] : {});
    const others = Object.fromEntries(
      Object.entries(settings).filter(([name]) => !['routeMetrics', 'ingressNginxMetrics'].includes(name)),
    );
    return { ...others, global: Object.fromEntries(directives.filter(([name]) => !name.startsWith('ssl-'))) };
  }
}
