// The RegularExpression matches of routes. HAProxy takes an expression that exceeds its match limit for "no match", so a
// client could choose a broader route that lacks the access rules. Expressions are therefore compiled to patterns that
// need no limit. No text of the tenant's reaches PCRE as syntax.
import { fail } from 'rendergate';
import { hasControlCharacter } from '../../common/fields.js';
import { regexProblem, tokensOf } from '../../common/regex.js';
import { automatonOf, type Spend, type State } from './automaton.js';
import { countExpression, countSteps, type RegexBudget, regexBudget } from './budget.js';
import { type ByteSet, onlyMember, setOf } from './bytes.js';
import { patternOf } from './elimination.js';
import { splitAtSearch } from './search.js';
import { LINE, type Subject } from './subjects.js';
import { parseRegex, type Syntax } from './syntax.js';
import { atom, depthOf, search, type Sequence, sizeOf, textOf } from './terms.js';

export type Expression = {
  source: string;
  /** Matches the whole text and its terminator. */
  pattern: string;
  /** What the pattern counts toward the length of a map entry, which keeps it within what PCRE can compile. */
  size: number;
  /** Unreserved characters and slashes with which every match starts. */
  prefix: string;
};

/** The fields of a `RouteMatch` for a path that is an expression. */
type PathMatch = { path: string; exact: boolean; regex?: Expression };

const SYNTAX = 'up to 200 characters of literals, classes, groups, alternatives, anchors and quantifiers';
const MAX_STEPS = 60000;
const MAX_SIZE = 8000;
// PCRE allows 250 levels of parentheses.
const MAX_DEPTH = 200;

export function readExpression(value: unknown, field: string, subject: Subject, budget: RegexBudget): Expression {
  return compile(parseSource(value, field), field, subject, budget);
}

export function readPathExpression(value: unknown, field: string, budget: RegexBudget): PathMatch {
  return pathMatch(parseSource(value, field), field, budget);
}

/** A path with these elements. An element is literal text or an expression, and `undefined` is any element. */
export function elementsMatch(
  elements: readonly ({ value: string; field: string; isRegex: boolean } | undefined)[],
  budget = regexBudget(),
): PathMatch {
  const sources = elements.map((element) => {
    if (!element) return '[^/]+';
    if (!element.isRegex) return element.value.replace(/[!-/:-@[-^`{-~]/g, '\\$&');
    const tokens = [...tokensOf(parseSource(element.value, element.field))];
    return `(?:${tokens.filter((token) => token !== '^' && token !== '$').join('')})`;
  });
  const blamed = elements.findLast((element) => element?.isRegex) ?? elements.findLast(Boolean);
  return pathMatch(`/${sources.join('/')}`, blamed?.field ?? 'spec.rules', budget);
}

function pathMatch(source: string, field: string, budget: RegexBudget): PathMatch {
  const regex = compile(source, field, LINE, budget, setOf('/'));
  return { path: /^(?:\/[^/]+)*\//.exec(regex.prefix)?.[0] ?? '/', exact: false, regex };
}

function parseSource(value: unknown, field: string): string {
  if (typeof value !== 'string' || value === '') {
    fail(field, 'is empty or not a string', { value, fix: 'give the expression in quotes' });
  }
  if (hasControlCharacter(value) || !value.isWellFormed()) {
    fail(field, 'contains a line break, a control character or invalid Unicode', { value, fix: 'remove it' });
  }
  const problem = regexProblem(value);
  if (problem) fail(field, problem, { value, expected: SYNTAX, fix: 'correct or simplify the expression' });
  if (tokensOf(value).some((token) => token === '(?=' || token === '(?!')) {
    fail(field, 'has a lookahead', { value, expected: SYNTAX, fix: 'give the exceptions a rule of their own' });
  }
  return value;
}

/** @param firstBytes The text starts with one of them. */
function compile(
  source: string,
  field: string,
  subject: Subject,
  budget: RegexBudget,
  firstBytes?: ByteSet,
): Expression {
  countExpression(budget, field);
  const failAsComplex = (): never =>
    fail(field, 'is too complex', {
      value: source,
      expected: 'an expression that can be written without backtracking in a few thousand characters',
      fix: 'split its alternatives into several matches, use smaller counts, or replace .* with a class such as [^/]*',
    });
  let steps = 0;
  const spend: Spend = (more) => {
    countSteps(budget, more, field);
    if ((steps += more) > MAX_STEPS) failAsComplex();
  };
  const statesOf = (syntax: Syntax): [State, ...State[]] => {
    const [first, ...others] = automatonOf(syntax, subject.alphabet, spend);
    if (!first) fail(field, 'matches nothing', { value: source, fix: 'check its anchors and classes' });
    return [first, ...others];
  };
  const whole = parseRegex(source);
  const { head = whole, tail } = splitAtSearch(whole) ?? {};
  const states = statesOf(head);
  const [start] = states;
  const startsWithSearch = tail !== undefined && start.accepts;
  if (firstBytes && !startsWithSearch && ![...start.edges.values()].some((bytes) => bytes & firstBytes)) {
    const expected = 'an expression for the whole path, which starts with "/"';
    fail(field, 'matches no path', { value: source, expected, fix: 'start it with / or .*' });
  }
  const atoms = new Map<ByteSet, Sequence>();
  const oneOf = (bytes: ByteSet): Sequence => atoms.getOrInsertComputed(bytes, () => atom(subject.oneOf(bytes)));
  const terminator = atom(subject.terminator);
  const rest = tail ? search(patternOf(statesOf(tail), oneOf, terminator, spend), oneOf(subject.alphabet)) : terminator;
  const terms = patternOf(states, oneOf, rest, spend);
  const size = sizeOf(terms);
  if (size > MAX_SIZE || depthOf(terms) > MAX_DEPTH) failAsComplex();
  return { source, pattern: textOf(terms), size, prefix: prefixOf(start) };
}

function prefixOf(start: State): string {
  let prefix = '';
  for (let state = start; !state.accepts;) {
    const [edge, ...others] = state.edges;
    const character = edge && others.length === 0 ? onlyMember(edge[1]) : undefined;
    if (!edge || character === undefined || !/[\w.~/-]/.test(character)) break;
    prefix += character;
    [state] = edge;
  }
  return prefix;
}
