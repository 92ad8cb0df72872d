// Translates `if`, `set` and `rewrite` into rules between the fixed responses. They change the request itself, so that
// later steps see the new path. `restoration` undoes that for the access rules, and the feature `rewrites` repeats it.
import { type SafeText, text } from 'rendergate';
import type { LogFormat, Rule } from '../../backend/model.js';
import { hostsAcl, join } from '../../backend/words.js';
import type { Text } from '../../values/headers.js';
import { urlVariable } from '../../values/urls.js';
import { sampleOf } from '../../values/variables.js';
import { type FixedResponse, NO_RESPONSE } from '../fixed-responses/model.js';
import type { Reply } from '../fixed-responses/values.js';
import { redirectLocation } from '../rewrites/rewrite-target.js';
import {
  type AccessEffect,
  type Block,
  changesHeaders,
  isRefusingStep,
  type RouteChoice,
  type Step,
  type Test,
} from './model.js';
import { OWN_VARIABLE } from './step-directives.js';

type Format = (parts: Text) => LogFormat;

/** A fixed response, or only rules. The headers of `block` apply to it. */
export interface Entry extends Omit<FixedResponse, 'status' | 'body'> {
  reply: Reply;
  block?: Block | undefined;
}

export interface StepContext {
  format: Format;
  hosts: string[] | undefined;
  /** By the target of a rewrite. */
  routes: Record<string, RouteChoice[]>;
}

/**
 * Tests a variable. `runs`: no step has ended the snippet. `relocated`: a rewrite since the last `start` needs another
 * choice of location. `relocated_target`: any rewrite has needed one.
 */
export function isSet(name: 'runs' | 'relocated' | 'relocated_target'): SafeText {
  return text`{ var(txn.${name}) -m found }`;
}

/** @param hasSteps Whether the value is computed after the first step, when the request may have changed. */
export function withOwnVariables(format: Format, hasSteps = false): Format {
  const word = (part: string, index: number): LogFormat => {
    if (index % 2 === 0) return format([part]);
    if (part.startsWith(OWN_VARIABLE)) return text`%[var(txn.${part})]`;
    return hasSteps && part === 'request_uri' ? text`%[var(txn.target)]` : format(['', part, '']);
  };
  return (parts) => join(parts.map(word), text``);
}

/** The steps of a snippet. They must follow a `start`. */
export function stepEntries(block: Block, context: StepContext): Entry[] {
  // In NGINX, the last `if` that holds decides the headers.
  const marksBlocks = block.steps.some(changesHeaders);
  const canRefuse = block.steps.some(isRefusingStep);
  const decidesAccess = (step: Step): AccessEffect => {
    if (isRefusingStep(step)) return 'directly';
    const setsVariable = step.type === 'if' && step.block.steps.some(({ type }) => type === 'set');
    return canRefuse && setsVariable ? 'by variable' : undefined;
  };
  const entriesOf = (step: Step, guard: SafeText, block?: Block): Entry[] => {
    if (step.type === 'set') {
      const value = step.value.join('') === '' ? text`%[str()]` : context.format(step.value);
      return [{ ...rulesEntry(text`set-var-fmt(txn.${step.name}) ${value} if ${guard}`), setsVariable: step.name }];
    }
    const flag = step.type === 'if' ? 'txn.holds' : 'txn.matches';
    const condition = text`${isSet('runs')} { var(${flag}) -m found }`;
    const test: Rule = {
      snippet: 'backend-snippet-test',
      args: {
        flag,
        guard,
        subject: subjectOf(step.test),
        test: step.test,
        decidesAccess: decidesAccess(step),
        clients: step.type === 'if' ? step.clients : undefined,
      },
    };
    if (step.type === 'if') {
      const { steps, reply } = step.block;
      return [
        { ...rulesEntry(), rules: [test], ...(marksBlocks && { condition, block: step.block }) },
        ...steps.flatMap((inner) => entriesOf(inner, condition, step.block)),
        ...(reply ? [{ reply, condition, block: step.block }] : []),
      ];
    }
    const variable = (name: string): SafeText =>
      /^\{?request_uri/.test(name) ? text`%[var(txn.target)]` : urlVariable(name);
    const target = redirectLocation(step.target, (group) => text`var(txn.${OWN_VARIABLE + group})`, variable);
    if (step.status) return [{ reply: { status: step.status }, location: target, rules: [test], condition, block }];
    const routes = context.routes[step.target] ?? [];
    const rules: Rule[] = [test, { snippet: 'backend-snippet-rewrite', args: { step, target, routes } }];
    return [{ ...rulesEntry(), rules, newPath: { value: step.target, relocates: step.relocates } }];
  };
  return block.steps.flatMap((step) => entriesOf(step, isSet('runs')));
}

/** @param isRepeated Whether the steps run only if a rewrite has led the request into the same location again. */
export function start({ hosts }: StepContext, isRepeated = false): Entry {
  const tests = [text`TRUE`, ...(hosts ? [text`${hostsAcl(hosts)}`] : []), ...(isRepeated ? [isSet('relocated')] : [])];
  return rulesEntry(
    text`set-var(txn.target,ifnotexists) pathq`,
    text`unset-var(txn.runs)`,
    text`set-var(txn.runs) bool(1) if ${join(tests, text` `)}`,
    text`unset-var(txn.relocated)`,
    text`unset-var(txn.fixed) if ${isSet('runs')}`,
  );
}

export function restoration(): Entry {
  return rulesEntry(text`set-pathq %[var(txn.target)] if { var(txn.changed) -m found }`);
}

function rulesEntry(...actions: SafeText[]): Entry {
  return { reply: { status: NO_RESPONSE }, rules: actions.map((request) => ({ request })) };
}

function subjectOf({ variable }: Test): SafeText {
  if (variable.startsWith(OWN_VARIABLE)) return text`var(txn.${variable})`;
  if (variable === 'uri') return text`var(txn.plain)`;
  if (variable === 'request_uri') return text`var(txn.target)`;
  // Unlike url_param, NGINX ignores the case of the name, and does not end a value at ";".
  const name = /^arg_(\w+)$/.exec(variable)?.[1];
  if (name) return text`${`query,regsub('(?i)^(?:(?:[^&]*+&)*?${name}=([^&]*))?.*','\\1')`}`;
  return text`${sampleOf(variable) ?? ''}`;
}
