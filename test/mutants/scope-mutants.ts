import type { Mutant } from './mutants.js';

export interface ScopeMutant extends Mutant {
  /** The scenario of test/differential that has to catch it. */
  readonly scenario: string;
}

/** Each mutant disables one scoping rule. */
export const SCOPE_MUTANTS: readonly ScopeMutant[] = [
  {
    what: 'scope: a duplicate id goes unnoticed',
    file: 'render/scope/directives.js',
    find: 'into.define(`id ${value}`);',
    replace: '',
    scenario: 'ids',
  },
  {
    what: 'scope: ids are compared as text',
    file: 'render/scope/directives.js',
    find: '`id ${value}`',
    replace: '`id ${id}`',
    scenario: 'ids',
  },
  {
    what: 'scope: quotes and escapes hide a duplicate name',
    file: 'render/scope/unit-facts.js',
    find: 'const words = wordsOf(line);',
    replace: 'const words = line.match(/\\S+/g) ?? [];',
    scenario: 'names',
  },
  {
    what: 'scope: the units that name a changed unit are left out',
    file: 'render/scope/selection.js',
    find: "affect(index.find('names', name));",
    replace: '',
    scenario: 'tables',
  },
  {
    what: 'scope: a removed unit affects nothing',
    file: 'render/scope/selection.js',
    find: 'removed.map(factsOf)',
    replace: '[]',
    scenario: 'arguments',
  },
  {
    what: 'scope: the units that a changed unit names are left out',
    file: 'render/scope/selection.js',
    find: '[...defines, ...names, ...mentions]',
    replace: '[...defines, ...mentions]',
    scenario: 'userlists',
  },
  {
    what: 'scope: a tracked server is not a reference',
    file: 'render/scope/options.js',
    find: 'into.name(words[++at]);',
    replace: 'at++;',
    scenario: 'tracking',
  },
  {
    what: 'scope: a converter in a separate word is ignored',
    file: 'render/scope/expressions.js',
    find: "next !== undefined && !['if', 'unless', 'table'].includes(next)",
    replace: 'false',
    scenario: 'spaced-converters',
  },
  {
    what: 'scope: an unknown directive refers to no section',
    file: 'render/scope/selection.js',
    find: "index.has('mentions', name)",
    replace: 'false',
    scenario: 'unknown-directives',
    seed: 1001,
  },
  {
    what: 'scope: the readers of a changed file are left out',
    file: 'render/scope/selection.js',
    find: 'for (const unit of index.find(role, path))',
    replace: 'for (const unit of [])',
    scenario: 'ca-files',
  },
  {
    what: 'scope: a new match type sees only the changed map entries',
    file: 'render/scope/selection.js',
    find: "!this.base.has('loads', `${converter} ${path}`)",
    replace: 'false',
    scenario: 'map-readers',
  },
  {
    what: 'scope: the default certificate is left out',
    file: 'render/scope/selection.js',
    find: 'this.#addDefaultCertificate(path);',
    replace: ';',
    scenario: 'default-certificate',
  },
  {
    what: 'scope: an unchanged crt-list of a directory is left out',
    file: 'render/scope/selection.js',
    find: 'this.add([upToFirstEntry(unit)]);',
    replace: ';',
    scenario: 'crt-list-directory',
  },
  {
    what: 'scope: the companion files of a certificate are left out',
    file: 'render/scope/selection.js',
    find: ' || file.startsWith(`${path}.`)',
    replace: '',
    scenario: 'companion-files',
  },
  {
    what: 'scope: new TLS settings do not widen the check',
    file: 'render/scope/plan-check.js',
    find: 'before.tlsSettings.common !== after.tlsSettings.common',
    replace: 'false',
    scenario: 'tls-settings',
    seed: 1001,
  },
  {
    what: 'scope: a proxy is checked without its profile',
    file: 'render/scope/unit-facts.js',
    find: 'facts.name(from);',
    replace: ';',
    scenario: 'profiles',
  },
  {
    what: 'scope: a changed shared section does not widen the check',
    file: 'render/scope/plan-check.js',
    find: 'if (changesShared)',
    replace: 'if (false)',
    scenario: 'defaults',
  },
  {
    what: 'scope: a unit without a section header does not widen the check',
    file: 'render/scope/plan-check.js',
    find: 'needsText !== undefined',
    replace: 'false',
    scenario: 'continuations',
  },
  {
    what: 'scope: line numbers are not mapped back',
    file: 'render/scope/reduced-output.js',
    find: 'line: this.#originalLine(file, line)',
    replace: 'line',
    scenario: 'graph',
  },
  {
    what: 'scope: a review shares a check with one that defines what it lacks',
    file: 'render/scope/interference.js',
    find: 'risksOf(edit, own).some(isRepairedByOthers)',
    replace: 'false',
    scenario: 'tracking',
  },
  {
    what: 'scope: an audit takes a changed certificate for passed',
    file: 'check/passed-certificates.js',
    find: 'digestOf([common, entries], text)',
    replace: 'digestOf([common, entries])',
    scenario: 'crt-list-directory',
  },
];
