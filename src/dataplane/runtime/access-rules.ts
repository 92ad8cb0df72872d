// The lines of a section that can decide whether a client reaches a server. Every line counts unless it is known not to.
import { wordSet } from '../../haproxy/keywords.js';
import { fileUses } from './file-uses.js';
import { hasServers, linesOf, type Section, type Sections, settingsOf } from './sections.js';

interface OwnRules {
  readonly text: string;
  readonly files: readonly string[];
  readonly userlists: readonly string[];
}

const NEUTRAL_KEYWORDS = wordSet(`server default-server mode timeout balance hash-type retries retry-on cookie
  dynamic-cookie-key compression http-check http-error errorfile log log-format load-server-state-from-file`);
const NEUTRAL_OPTIONS = wordSet(`httplog tcplog dontlognull httpchk redispatch forwardfor idle-close-on-response
  use-small-buffers http-no-delay http-ignore-probes`);
const RESPONSE_HEADER = /^http-(after-)?response \w+-header /;
/** No tenant can write one, because raw lines lose their comments. */
const NEUTRAL_BLOCK = /\n[ \t]*# begin access-neutral\n[^]*?# end access-neutral/g;

/**
 * The rules of each section with those that it inherits, by the name of a backend and by the title of other sections.
 * Equal texts admit the same requests, and an empty one admits all.
 */
export function accessRulesOf(
  sections: Sections,
  hasChanged: (file: string, user: Section) => boolean = () => false,
): Map<string, string> {
  const userlists = new Map(sections.filter(({ keyword }) => keyword === 'userlist').map((one) => [one.name, one]));
  const rules = new Map<string, string>();
  let lastDefaults = '';
  for (const section of sections) {
    const { keyword, name, title, from } = section;
    const own = ownRulesOf(section);
    let text = keyword === 'defaults' ? '' : lastDefaults;
    if (from !== undefined) text = rules.get(`defaults ${from}`) ?? from;
    text += own.text;
    for (const file of own.files) if (hasChanged(file, section)) text += `changed ${file}\n`;
    for (const userlist of own.userlists.flatMap((one) => userlists.get(one) ?? [])) text += settingsOf(userlist);
    if (keyword === 'defaults') lastDefaults = text;
    rules.set(hasServers(section) ? name : title, text);
  }
  return rules;
}

const NO_RULES: OwnRules = { text: '', files: [], userlists: [] };
const ownRules = new WeakMap<Section, OwnRules>();

function ownRulesOf(section: Section): OwnRules {
  const known = section.isDynamic ? NO_RULES : ownRules.get(section);
  if (known !== undefined) return known;
  const body = section.text.replace(NEUTRAL_BLOCK, '');
  const lines = linesOf({ ...section, text: body })
    .slice(1)
    .filter(({ words }) => !isNeutral(words));
  // A condition counts only if it encloses a rule.
  const hasConditionalRules = lines.some(({ words, literal }) => !literal && !words[0]?.startsWith('.'));
  const rules = lines.map(({ words }) => words).filter(([keyword]) => hasConditionalRules || !keyword?.startsWith('.'));
  const text = rules.map((words) => `${JSON.stringify(words)}\n`).join('');
  const filesIn = (keyword: string): string[] =>
    rules.flatMap((words) => (words[0] === keyword ? fileUses(words) : [])).map(({ name }) => name);
  // client-verification.ts compares the files of a bind line, and a map of servers changes with the servers.
  const exempt = new Set([...filesIn('bind'), ...filesIn('use-server')]);
  const own = {
    text,
    files: rules.flatMap(fileUses).flatMap(({ name }) => (exempt.has(name) ? [] : name)),
    userlists: text.match(/(?<=http_auth(_group)?\()[^)]+/g) ?? [],
  };
  ownRules.set(section, own);
  return own;
}

function isNeutral(words: readonly string[]): boolean {
  const [keyword = '', option = ''] = words;
  if (keyword === 'option') return NEUTRAL_OPTIONS.has(option);
  return NEUTRAL_KEYWORDS.has(keyword) || RESPONSE_HEADER.test(words.join(' '));
}
