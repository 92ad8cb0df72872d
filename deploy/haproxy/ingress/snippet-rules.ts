// What a configuration-snippet and a server-snippet do to the responses of a host, by NGINX's rules of inheritance.
import type { HeaderChange } from '../backend/model.js';
import type { PathMatch } from '../common/path-match.js';
import type { FixedResponse } from '../features/fixed-responses/model.js';
import type { Reply } from '../features/fixed-responses/values.js';
import type { Block, Snippet } from '../features/nginx-snippets/directives.js';
import { type Formatter, headerChanges, type MessageRules, responseOf } from '../policy/message-rules.js';
import type { HeaderEdit } from '../values/headers.js';
import { inMatchOrder, shadowing } from './locations.js';

export interface HostSnippets {
  server: Snippet | undefined;
  configuration: Snippet | undefined;
  /** The paths of the backend that take precedence over a location of `server`. */
  paths: PathMatch[];
}

interface Answer extends Pick<FixedResponse, 'path' | 'except'> {
  reply: Reply;
  location?: Block;
  /** It is outside the location of the Ingress's path, so the configuration-snippet does not apply. */
  isOfServer: boolean;
}

/** NGINX looks up the extension of the path before it uses default_type. */
const CONTENT_TYPES: Record<string, string> = {
  css: 'text/css',
  html: 'text/html',
  js: 'application/javascript',
  json: 'application/json',
  txt: 'text/plain',
  xml: 'text/xml',
};

/** @param offset The number of fixed responses that precede these in the policy. */
export function snippetRules(
  snippets: HostSnippets,
  format: Formatter,
  offset: number,
): Omit<MessageRules, 'requestHeaders'> {
  const { server, configuration } = snippets;
  const answers = answersOf(snippets);
  const indexesOf = (test: (answer: Answer) => boolean): number[] =>
    answers.flatMap((answer, index) => (test(answer) ? [offset + index] : []));
  const except = (edits: HeaderEdit[] | undefined, test: (answer: Answer) => boolean): HeaderChange[] => {
    const indexes = indexesOf(test);
    const fixedResponses = indexes.length > 0 ? { indexes, isExcluded: true } : undefined;
    return headerChanges(edits ?? [], format).map((change) => ({ ...change, fixedResponses }));
  };
  const only = (edits: HeaderEdit[] | undefined, test: (answer: Answer) => boolean): HeaderChange[] => {
    const fixedResponses = { indexes: indexesOf(test) };
    if (fixedResponses.indexes.length === 0) return [];
    return headerChanges(edits ?? [], format).map((change) => ({ ...change, fixedResponses }));
  };
  const ofLocations = (editsOf: (block: Block) => HeaderEdit[]): HeaderChange[] =>
    answers.flatMap((answer) => only(answer.location && editsOf(answer.location), (one) => one === answer));
  const addsHeaders = ({ location }: Answer): boolean => Boolean(location?.added.length);

  // A block inherits proxy_hide_header and add_header only if it has none. more_set_headers adds up, and runs first.
  const hidden = (configuration?.hidden.length ? configuration : server)?.hidden ?? [];
  const responseHeaders = [
    ...headerChanges(hidden, format).map((change) => ({ ...change, isUpstreamOnly: true })),
    ...headerChanges(server?.more ?? [], format),
    ...except(configuration?.more, ({ isOfServer }) => isOfServer),
    ...ofLocations(({ more }) => more),
    ...(configuration?.added.length
      ? only(server && addedBy(server), (answer) => answer.isOfServer && !addsHeaders(answer))
      : except(server && addedBy(server), addsHeaders)),
    ...except(configuration && addedBy(configuration), (answer) => answer.isOfServer || addsHeaders(answer)),
    ...ofLocations(addedBy),
  ];
  const fixedResponses = answers.map((answer) => {
    const { reply, path, except } = answer;
    return { ...responseOf(reply, format), contentType: contentTypeOf(answer, snippets), path, except };
  });
  return { fixedResponses, responseHeaders };
}

function answersOf({ server, configuration, paths }: HostSnippets): Answer[] {
  if (server?.reply) return [{ reply: server.reply, isOfServer: true }];
  // NGINX tries the expressions of nested locations first.
  const locations = inMatchOrder([
    ...(configuration?.locations ?? []).map((location) => ({ ...location, isOfServer: false })),
    ...(server?.locations ?? []).map((location) => ({ ...location, isOfServer: true })),
  ]);
  const prefixes = locations.flatMap(({ path, skipsRegex }) => (path.type === 'prefix' && !skipsRegex ? [path] : []));
  const answers = locations.map((location): Answer => {
    const { path, reply, isOfServer, skipsRegex } = location;
    const except = shadowing(path, [...(isOfServer ? paths : []), ...(skipsRegex ? prefixes : [])]);
    return { path, except, reply, location, isOfServer };
  });
  return configuration?.reply ? [...answers, { reply: configuration.reply, isOfServer: false }] : answers;
}

/** NGINX would send a second Content-Type with its own response, and browsers use the last. */
function addedBy({ added, reply }: Block): HeaderEdit[] {
  return added.map((edit) => (reply && /^content-type$/i.test(edit.name) ? { ...edit, action: 'set' } : edit));
}

function contentTypeOf({ path, location, isOfServer }: Answer, { server, configuration }: HostSnippets): string {
  const extension = /\.(\w+)\$?$/.exec(path?.value ?? '')?.[1]?.toLowerCase() ?? '';
  const byExtension = Object.hasOwn(CONTENT_TYPES, extension) ? CONTENT_TYPES[extension] : undefined;
  const inherited = (isOfServer ? undefined : configuration?.defaultType) ?? server?.defaultType;
  return byExtension ?? location?.defaultType ?? inherited ?? 'text/html';
}
