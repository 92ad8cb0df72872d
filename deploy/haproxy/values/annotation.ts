import type { FailDetails } from 'rendergate';
import type { ExtraContext } from '../common/settings.js';

/** One row of the annotation table. */
export interface Annotation {
  /** Without the prefix. */
  name: string;
  parse: (value: string, context: ParseContext) => unknown;
  /** Pass the value to the parser untrimmed and with its line breaks. */
  multiline?: boolean;
  /** The form of a valid value, for denials and the reference page. */
  expected: string;
  /** Markdown. */
  description: string;
  example: string;
  /** The annotation restricts access. If a stored Ingress has an invalid value, its routes answer 403. */
  access?: boolean;
  /** Names of annotations. Without one of them, this one has no effect and gets a warning. */
  requires?: string[];
  nginx?: NginxAnnotation;
  /** The annotation does not exist under rendergate's prefix. */
  isNginxOnly?: boolean;
}

/** The same setting in ingress-nginx. `parse`, `expected` and `example` default to those of the row. */
interface NginxAnnotation {
  /** Without the prefix. The first one that is set applies. */
  names: string[];
  parse?(value: string, context: ParseContext): unknown;
  expected?: string;
  example?: string;
  /** How the behaviour differs from ingress-nginx, in Markdown. */
  difference?: string;
}

/** Tells a parser where the value came from, so that one parser can serve several annotations. */
export interface ParseContext {
  name: string;
  field: string;
  /** The annotation has its ingress-nginx name, so the spellings that ingress-nginx accepts are valid. */
  nginx?: boolean;
  extraContext: ExtraContext;
  /** Denies the object. Details that are left out come from the annotation and its row in the table. */
  reject(reason: string, details?: FailDetails): never;
  warn(reason: string, message: string): void;
}
