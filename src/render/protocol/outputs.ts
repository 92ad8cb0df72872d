import type { ObjectRef } from './objects.js';

export interface FlatFile {
  readonly name: string;
  readonly text: string;
  readonly sensitive: boolean;
}

/** A file without its text. Equal digests are equal texts; the same text may come to have another digest. */
export interface ListedFile extends Omit<FlatFile, 'text'> {
  readonly digest: string;
}

/** One object that a text of kind `resources` asks for, checked against what the configuration allows. */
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

/** An object that a render asks for (decision 0024): what the applier brings into the cluster. */
export interface RenderedResource extends ResourceDocument {
  /** Who wrote it, for messages: `ingresses shop/web, component endpoints`, or the output. */
  readonly from: string;
  /** The object whose instance wrote it. */
  readonly source?: ObjectRef;
  /** Nothing of its content may be shown. */
  readonly sensitive: boolean;
}
