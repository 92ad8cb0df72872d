// Fields that have no effect until another field turns them on. Settings and chart values share this, and the chart gets the rules of its values.
import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '../../util/is-record.js';
import { fieldName } from '../mistakes/diagnostics.js';
import { valueAt } from '../schema/schema-issues.js';
import type { SettingMistake } from './setting-mistakes.js';
import type { Needs } from './setting-schema.js';

/** What the schemas of settings and of chart values have in common. */
export interface SwitchSchema {
  readonly type?: unknown;
  readonly default?: unknown;
  readonly properties?: Readonly<Record<string, SwitchSchema>>;
  readonly 'x-needs'?: Needs;
}

interface Field {
  readonly path: readonly string[];
  readonly default?: unknown;
}

export interface SwitchRule {
  readonly switch: Field;
  /** The values that turn it on. Without them, any value decides, so a written `false` is no mistake. */
  readonly values?: readonly string[];
  readonly fields: readonly Field[];
  /** Continues the name of a field with cause and fix. */
  readonly message: string;
}

const ENABLED = 'enabled';

/** @param prefix Precedes the paths in messages. */
export function switchRules(
  schema: SwitchSchema,
  prefix: readonly string[],
  path: readonly string[] = [],
): SwitchRule[] {
  const { properties = {} } = schema;
  return Object.entries(properties).flatMap(([name, field]) => {
    const needsEnabled = name !== ENABLED && properties[ENABLED]?.default === false;
    const switches = [...(needsEnabled ? switchesOf(ENABLED) : []), ...switchesOf(field['x-needs'])];
    const rules = switches.map(([switchName, values]): SwitchRule => {
      const declared = properties[switchName] ?? {};
      const switchPath = [...path, switchName];
      return {
        switch: { path: switchPath, default: declared.default || undefined },
        ...(values && { values }),
        fields: leavesOf(field, [...path, name]),
        message: messageFor(fieldName([...prefix, ...switchPath]), declared, values),
      };
    });
    return [...rules, ...switchRules(field, prefix, [...path, name])];
  });
}

/** @param given What the user wrote, without defaults. */
export function missingSwitches(given: unknown, rules: readonly SwitchRule[]): SettingMistake[] {
  return rules
    .filter((rule) => !isDecided(given, rule))
    .flatMap(({ fields, message }) =>
      fields
        .filter((field) => isChanged(valueAt(given, field.path), field.default))
        .map(({ path }): SettingMistake => ({ path, part: 'value', message, isError: false })),
    );
}

function switchesOf(needs: Needs = {}): [name: string, values?: readonly string[]][] {
  return typeof needs === 'string' ? [[needs]] : Object.entries(needs);
}

function leavesOf({ properties, default: byDefault }: SwitchSchema, path: readonly string[]): Field[] {
  if (properties === undefined) return [{ path, default: byDefault }];
  return Object.entries(properties).flatMap(([name, field]) => leavesOf(field, [...path, name]));
}

function messageFor(name: string, { type }: SwitchSchema, values: readonly string[] | undefined): string {
  const choices = values ?? (type === 'boolean' ? ['true'] : undefined);
  if (choices === undefined) return `has no effect without ${name}; set that, or remove this field`;
  return `has no effect unless ${name} is ${new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(choices)}; set that, or remove this field`;
}

function isDecided(given: unknown, rule: SwitchRule): boolean {
  const value = valueAt(given, rule.switch.path) ?? rule.switch.default ?? '';
  return rule.values ? rule.values.some((one) => one === value) : value !== '';
}

function isChanged(value: unknown, byDefault: unknown): boolean {
  const isEmpty = (Array.isArray(value) || isRecord(value)) && Object.keys(value).length === 0;
  const asksForNothing = isEmpty || value === undefined || value === null || value === false || value === '';
  return !asksForNothing && !isDeepStrictEqual(value, byDefault);
}
