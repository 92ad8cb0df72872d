import type { ObjectRef } from './objects.js';

export interface FlatFile {
  /** Relative to the configuration's directory, with `/`. */
  readonly name: string;
  readonly text: string;
  /** It has Secret data: only its owner may read it, and the checker's text about it is withheld. */
  readonly sensitive: boolean;
}

/** A file without its text. Equal digests imply equal texts, but not the reverse. */
export interface ListedFile extends Omit<FlatFile, 'text'> {
  readonly digest: string;
}

/** One document of a `resources` output, checked against the kinds that the configuration allows. */
export interface ResourceDocument {
  readonly apiVersion: string;
  readonly kind: string;
  /** Plural of the REST path. */
  readonly resource: string;
  /** Undefined: the namespace of rendergate itself. */
  readonly namespace: string | undefined;
  readonly name: string;
  /** Canonical JSON of the object. */
  readonly text: string;
}

/** An object for the applier to create or update. */
export interface RenderedResource extends ResourceDocument {
  /** Its origin, for messages: `ingresses shop/web, component endpoints`, or the output. */
  readonly from: string;
  /** The object whose instance wrote it. */
  readonly source?: ObjectRef;
  /** Its content must not be shown. */
  readonly sensitive: boolean;
}
