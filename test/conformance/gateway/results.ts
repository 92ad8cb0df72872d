import type { Totals } from '../harness.js';
import type { Profile } from './programs.js';

export interface Result {
  readonly name: string;
  readonly outcome: 'PASS' | 'FAIL' | 'SKIP';
  readonly duration: string;
  /** What the test and its subtests logged, without the subtests that passed. */
  readonly output: readonly string[];
}

/** With -test.v=test2json, Go starts its own lines with this character. */
const MARKER = '\x16';
/** The Go test that sets the suite up. The conformance tests are its subtests. */
export const ROOT_TEST = 'TestConformance';

/** Why the GatewayClass does not declare these features. */
const UNSUPPORTED_FEATURES: Readonly<Record<string, string>> = {
  BackendTLSPolicySANValidation: 'HAProxy verifies only the name that it sends as SNI, and no URI',
  GatewayInfrastructure:
    "the feature needs the Gateway's Service in the Gateway's namespace, and it is in rendergate's",
};

/** Yields the result of each conformance test as it ends, and last that of the root test. */
export async function* readResults(lines: AsyncIterable<string> | Iterable<string>): AsyncGenerator<Result> {
  const outputs = new Map<string, string[]>();
  let current = ROOT_TEST;
  for await (const line of lines) {
    if (!line.startsWith(MARKER)) {
      outputs.get(current)?.push(line.trim());
      continue;
    }
    const [, event, path = '', duration = ''] = /(?:===|---) ([A-Z]+):? +(\S*)(?: \((.*)\))?/.exec(line) ?? [];
    current = path;
    if (event === 'RUN') outputs.set(path, []);
    if (event !== 'PASS' && event !== 'FAIL' && event !== 'SKIP') continue;
    const [, name = ROOT_TEST, ...subtest] = path.split('/');
    const output = outputs.get(path) ?? [];
    outputs.delete(path);
    if (subtest.length === 0) yield { name, outcome: event, duration, output };
    else if (event === 'FAIL') outputs.get(`${ROOT_TEST}/${name}`)?.push(...output, `in ${subtest.join('/')}`);
  }
}

/** Counts the selected tests. One without a result has failed, and so has a required one that was skipped. */
export function summarize(
  profiles: readonly Profile[],
  { selected, required }: Readonly<Record<'selected' | 'required', readonly string[]>>,
  results: readonly Result[],
): Totals & { readonly lines: readonly string[] } {
  const lines: string[] = [];
  const outcomes = new Map<string, Result['outcome']>();
  for (const name of selected) {
    const result = results.find((candidate) => candidate.name === name);
    const isMissing = result === undefined || (result.outcome === 'SKIP' && required.includes(name));
    outcomes.set(name, isMissing ? 'FAIL' : result.outcome);
    if (isMissing) lines.push(`FAILED ${name} did not run: ${whyNotRun(result)}`);
    else if (result.outcome === 'SKIP') lines.push(`skip   ${name}: ${whyNotRun(result)}`);
  }
  const count = (names: readonly string[], outcome?: Result['outcome']): number =>
    names.filter((name) => outcomes.get(name) === outcome).length;
  const levels = profiles.flatMap(({ name, core, extended }) => [
    { title: `${name} core`, names: core },
    { title: `${name} extended`, names: extended },
  ]);
  for (const { title, names } of levels) {
    const others = { failed: count(names, 'FAIL'), skipped: count(names, 'SKIP'), 'not selected': count(names) };
    const rest = Object.entries(others).flatMap(([label, number]) => (number === 0 ? [] : `, ${number} ${label}`));
    lines.push(`${title}: ${count(names, 'PASS')} of ${names.length} passed${rest.join('')}`);
  }
  return { lines, passed: count(selected, 'PASS'), failed: count(selected, 'FAIL') };
}

function whyNotRun(result: Result | undefined): string {
  if (result === undefined) return 'the suite ended early';
  const reason = result.output.at(-1) ?? 'the suite gave no reason';
  const [, feature] = /suite does not support (\w+)/.exec(reason) ?? [];
  return feature === undefined
    ? reason
    : (UNSUPPORTED_FEATURES[feature] ?? `the GatewayClass does not support ${feature}`);
}
