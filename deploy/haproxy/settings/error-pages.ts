// extraContext.errorPages. The frontends have the pages, and HAProxy uses them for the errors of every backend.
import { type SafeText, text } from 'rendergate';
import { join, literalFormat } from '../backend/words.js';
import { hasControlCharacter } from '../common/fields.js';
import type { ExtraContext } from '../common/settings.js';
import { byteLength } from '../values/headers.js';
import { ANY, readFields } from './fields.js';

/** Those for which every supported HAProxy uses a page. */
const STATUSES = [400, 401, 403, 404, 413, 429, 500, 502, 503, 504];
/** A page and its headers have to fit in one buffer. */
const MAX_BYTES = 12 * 1024;
const CONTENT_TYPE = /^[a-z]+\/[\w.+-]{1,100}(; ?charset=[\w-]{1,40})?$/;

/** The arguments of an http-error line for each page. */
export function errorPages({ errorPages: given }: ExtraContext): SafeText[] {
  const pages = readFields('errorPages', given, Object.fromEntries(STATUSES.map((status) => [status, ANY])));
  return Object.entries(pages).map(([status, page]) => {
    const key = `errorPages.${status}`;
    const { body = '', contentType = 'text/html; charset=utf-8' } = readFields(key, page ?? {}, {
      body: [(value) => typeof value === 'string', 'give the page as a string'],
      contentType: [(type) => typeof type === 'string' && CONTENT_TYPE.test(type), 'give a type such as text/plain'],
    });
    const problem = bodyProblem(body);
    if (problem) throw new Error(`extraContext.${key}.body ${problem}`);
    // `string` is no log format, so a percent sign must not be doubled.
    const word = join(body.split('%').map(literalFormat), text(['\\x25']));
    return text`status ${status} content-type ${contentType} string ${word}`;
  });
}

function bodyProblem(body: string): string | undefined {
  if (body === '') return 'is missing or empty; give the text of the page';
  if (!body.isWellFormed() || hasControlCharacter(body.replace(/[\t\r\n]/g, ' '))) {
    return 'has a control character or invalid Unicode; remove it';
  }
  const bytes = byteLength(body);
  return bytes > MAX_BYTES ? `has ${bytes} bytes; shorten it to ${MAX_BYTES}, and link to images` : undefined;
}

/** The arguments of a `return` or `deny` rule that follow its status: the operator's page, or else the message. */
export function errorBody({ errorPages: pages }: ExtraContext, status: number, message: string): SafeText {
  return pages?.[status] ? text`default-errorfiles` : text`content-type text/plain string ${message}`;
}
