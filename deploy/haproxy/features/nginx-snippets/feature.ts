import { parseSnippet } from './directives.js';
import type { Annotation } from '../../values/annotation.js';
import { parseDeniedPaths, parseFixedResponses } from '../fixed-responses/values.js';
import { parseHeaderLines } from '../../values/headers.js';

const HEADER_LINES = 'one change on each line: "NAME: VALUE" sets, "+NAME: VALUE" adds and "-NAME" removes';
const SNIPPET = 'header directives, return, and locations with deny all or return';

/** Headers that the proxy changes, and requests that it answers itself. */
export const MESSAGE_ANNOTATIONS = {
  requestHeaders: {
    name: 'request-headers',
    parse: (value, context) => parseHeaderLines(value, context, true),
    multiline: true,
    expected: HEADER_LINES,
    description: 'Changes the [headers](snippets.md#headers) that the Service receives. Values can contain variables.',
    example: 'X-Original-URI: $request_uri',
  },
  responseHeaders: {
    name: 'response-headers',
    parse: (value, context) => parseHeaderLines(value, context, false),
    multiline: true,
    expected: HEADER_LINES,
    description: 'Changes the [headers](snippets.md#headers) of every response. Values can contain variables.',
    example: 'X-Frame-Options: DENY',
  },
  denyPaths: {
    name: 'deny-paths',
    parse: parseDeniedPaths,
    multiline: true,
    access: true,
    expected: 'one path on each line: /PREFIX, exact:/PATH or regex:EXPRESSION',
    description: 'Answers 403 for these [paths](snippets.md#denied-paths-and-fixed-responses).',
    example: '/metrics',
  },
  fixedResponses: {
    name: 'fixed-responses',
    parse: parseFixedResponses,
    multiline: true,
    access: true,
    expected: 'one response on each line: PATH STATUS, PATH STATUS CONTENT-TYPE BODY, or PATH STATUS URL',
    description:
      'Answers these [paths](snippets.md#denied-paths-and-fixed-responses) from the proxy. Source ranges and ' +
      'authentication do not apply to them.',
    example: 'exact:/robots.txt 200 text/plain User-agent: *\\nDisallow: /\\n',
  },
  configurationSnippet: {
    name: 'configuration-snippet',
    isNginxOnly: true,
    parse: (value, context) => parseSnippet(value, context, false),
    multiline: true,
    access: true,
    expected: SNIPPET,
    description: 'Only [common directives](snippets.md#nginx-snippets) are translated. Any other one is denied.',
    example: 'more_set_headers "X-Frame-Options: DENY";',
    nginx: { names: ['configuration-snippet'] },
  },
  serverSnippet: {
    name: 'server-snippet',
    isNginxOnly: true,
    parse: (value, context) => parseSnippet(value, context, true),
    multiline: true,
    access: true,
    expected: SNIPPET,
    description: 'As `configuration-snippet`. It covers the [host](snippets.md#hosts) only within its namespace.',
    example: 'location /metrics { deny all; }',
    nginx: { names: ['server-snippet'] },
  },
} satisfies Record<string, Annotation>;
