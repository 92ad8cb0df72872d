/// <reference path="rendergate-modules.d.ts" />

/**
 * What a template of a RenderConfig sees, for editors: put `/// <reference path="../rendergate-templates.d.ts" />` into a
 * script beside the templates, or let the Eta plug-in of your editor take it as a library. Templates are plain
 * JavaScript: no async code or generators, no Date, no randomness, no network.
 */

type SafeText = import('rendergate').SafeText;
type KubernetesObject = import('rendergate').KubernetesObject;
type ResourceAccessor = import('rendergate').ResourceAccessor;
type SharedAccessor = import('rendergate').SharedAccessor;
type Json = import('rendergate').Json;

// ---- everywhere

/** `spec.extraContext`, frozen. */
declare const extraContext: { readonly [key: string]: any };
/** Accessors by alias, as in `spec.watchedResources`. */
declare const resources: { readonly [alias: string]: ResourceAccessor };

declare const http: {
  /**
   * The text at a URL of one of `spec.http.origins`, or undefined where there is none. Whoever calls it runs again when the
   * text changes, and not before. Put what comes from an object into the URL by encodeURIComponent(). With `persistent`,
   * the last accepted text outlasts a 404 and a restart, and a server does not wait for the URL. With `document` too, a
   * new URL starts with the last accepted text of that name. With `unordered`, reordered JSON is not a change.
   * `steady` keeps the recent items of a JSON list while answers disagree. `rarely` polls every 5 minutes.
   */
  fetch(
    url: string,
    options?: {
      readonly headers?: { readonly [name: string]: string };
      readonly persistent?: boolean;
      readonly document?: string;
      readonly unordered?: boolean;
      readonly steady?: { readonly list: string; readonly id: string };
      readonly rarely?: boolean;
    },
  ): string | undefined;
};

/** Not in bindings templates. */
declare const clock: import('rendergate').Clock;

/**
 * Accessors of `spec.controllerResources`: objects that the load balancer itself needs, such as its Pods, by default of
 * rendergate's own namespace.
 */
declare const controller: { readonly [alias: string]: ResourceAccessor };

/**
 * What the template writes while the function runs, as text: `capture(() => { %> ... <% })`. It stands only where it is put
 * then, and messages still find its lines.
 */
declare function capture(write: () => void): SafeText;
/** Runs a snippet of the configuration, and then its parts NAME/PART. They see `args`. `separator` stands between their texts. */
declare function snippet(
  name: string,
  args?: { readonly [name: string]: unknown },
  options?: { readonly separator?: SafeText },
): SafeText;
/**
 * Counts the text that the function returns against a second `render.maxInstanceBytes`. Use it for text whose size other
 * objects decide.
 */
declare function separateLimit(make: () => SafeText): SafeText;
declare const ifFits: import('rendergate').IfFits;

declare const fail: typeof import('rendergate').fail;
declare const fmt: typeof import('rendergate').fmt;
declare const rawLines: typeof import('rendergate').rawLines;
declare const text: typeof import('rendergate').text;
declare const lines: typeof import('rendergate').lines;
declare const inspectPem: typeof import('rendergate').inspectPem;
declare const parseCertificate: typeof import('rendergate').parseCertificate;
declare const chainExpiry: typeof import('rendergate').chainExpiry;
declare const parsePublicKey: typeof import('rendergate').parsePublicKey;
declare const parseOnce: typeof import('rendergate').parseOnce;
declare const editDistance: typeof import('rendergate').editDistance;
declare const isoTime: typeof import('rendergate').isoTime;
declare const base64Decode: typeof import('rendergate').base64Decode;
declare const base64Encode: typeof import('rendergate').base64Encode;
declare const sha256: typeof import('rendergate').sha256;
declare const toJson: typeof import('rendergate').toJson;
declare const toYaml: typeof import('rendergate').toYaml;
declare const sortBy: typeof import('rendergate').sortBy;
declare const unique: typeof import('rendergate').unique;
declare const isCidr: typeof import('rendergate').isCidr;
declare const isIp: typeof import('rendergate').isIp;
declare const isIpv6: typeof import('rendergate').isIpv6;
declare const identifier: typeof import('rendergate').identifier;
declare const pathKey: typeof import('rendergate').pathKey;
declare const duration: typeof import('rendergate').duration;
declare const size: typeof import('rendergate').size;

// ---- components

/** The source object of this instance, as the owner of its source derives it; for that owner itself, as it is stored. */
declare const item: KubernetesObject;
/** Its alias. */
declare const source: string;
/** What the component's bindings give for this source, frozen; {} without bindings. */
declare const props: { readonly [name: string]: unknown };
/** `namespace` is '' for a cluster-scoped object. */
declare const renderSubject: { readonly alias: string; readonly namespace: string; readonly name: string };
declare const shared: SharedAccessor;
declare const traffic: import('rendergate').Traffic;
/**
 * Records an event on the source object (effect recordEvent). Whoever changes an object sees its Warnings in kubectl:
 * one line of about 90 characters that begins with "namespace/name".
 */
declare function event(
  type: 'Normal' | 'Warning',
  reason: string,
  message: string,
  options?: import('rendergate').EventOptions,
): void;
/**
 * Patches the status of the source object (effect statusPatch), at most once. Each variant has fields of the status, which
 * are applied and owned as a whole; conditions get their lastTransitionTime. One counts at a time: `rendered` after the
 * check, `deployed` once it is published and reloaded; `renderFailed` in quarantine or when nothing could be accepted,
 * `deployFailed` when publication or reload fails. `rendered` stands in for a `deployed` that is left
 * out; else a variant that is left out leaves what stands. Where several components
 * patch one object, the first by name has it. The status should be in the resource's `ignoreFields`.
 */
declare function status(patch: {
  readonly rendered?: { readonly [field: string]: Json };
  readonly deployed?: { readonly [field: string]: Json };
  readonly renderFailed?: { readonly [field: string]: Json };
  readonly deployFailed?: { readonly [field: string]: Json };
}): void;

/**
 * Applies a JSON Merge Patch (RFC 7386) to the own object (effect deriveResource): everybody else sees the object with it.
 * Gives the object as derived so far. apiVersion, kind, name, namespace and uid stay.
 */
declare function derive(patch: { readonly [field: string]: Json }): KubernetesObject;

/** `profile` names a declared profile. `from` names a `defaults` section that the output writes itself. */
type BackendRecord = { readonly name: string; readonly profile?: string; readonly from?: string };

/**
 * Declares a backend of the plan (effect backendPlan); `text` holds the lines below `backend NAME from PROFILE`. Of all
 * declarations of one name the first in the order of component, source, namespace, name and call is in force; the others
 * write nothing until it is their turn, and nothing runs for that. Gives the name: `use_backend <%~ made %>`. Published, it can
 * be written by other components and outputs as well; lines with it are left out while this declaration is not in force. To lead
 * to whoever has the name, write it as a plain string.
 */
declare function backend(record: BackendRecord, text: SafeText): SafeText;
/** The same, in force only while this very instance has the winning publication of one of these keys of the cell. */
declare function backendWhenAny(record: BackendRecord, text: SafeText, cell: string, keys: readonly string[]): SafeText;
/**
 * Declares a profile of the plan: the lines below `defaults NAME from FROM`. It is written once, while a backend in force
 * names it; if none of this instance's own backends does, always. Everybody who declares it has to say the same.
 */
declare function profile(record: { readonly name: string; readonly from?: string }, text: SafeText): void;

// ---- bindings

// Besides these a bindings template sees extraContext, and nothing else. There `<%= %>` writes a JSON value.

/** What the configuration plans. Of the resources those that the cluster knows. */
declare const plan: {
  readonly resources: readonly { readonly alias: string; readonly apiVersion: string; readonly kind: string }[];
  readonly groups: readonly { readonly name: string; readonly kind: string }[];
  readonly outputs: readonly { readonly name: string; readonly kind: string; readonly sensitive: boolean }[];
};
/** Where files will stand, as HAProxy has to be told: relative to the directory that it runs in. */
declare const paths: {
  /** Outputs of one file: `haproxy.cfg`, `maps/hosts.map`. */
  readonly files: readonly string[];
  /** Outputs whose files are what a group publishes in a cell, each called as its key; a path ends with `/`. */
  readonly directories: readonly { readonly path: string; readonly group: string; readonly cell: string }[];
};
/** `spec.check`, `spec.admission` and `spec.render`, defaults filled in. */
declare const settings: {
  readonly check: { readonly timeoutMs: number; readonly memoryMiB: number; readonly concurrency: number };
  readonly admission: {
    readonly mode: 'enforce' | 'warn';
    readonly budgetMs: number;
    readonly marginMs: number;
    readonly renderTimeoutMs: number;
    readonly queueLength: number;
    readonly maxBodyBytes: number;
  };
  readonly render: {
    readonly timeoutMs: number;
    readonly heapMiB: number;
    readonly maxInstanceBytes: number;
    readonly debounceMs: number;
  };
};

// ---- outputs

/** The text of all components of the group, or of one partition of it. */
declare function group(name: string, partition?: string): SafeText;
/** Winners' values of a cell, in the order of their keys. */
declare function values(group: string, cell: string): readonly any[];
declare function count(group: string, cell: string): number;
/**
 * The profiles of the backend plan. They belong above the `defaults` section for all that names none: HAProxy takes the last
 * one before a section, and refuses one that others name.
 */
declare function profiles(): SafeText;
/** The backends of the plan, by name. */
declare function backends(): SafeText;

// ---- snippets

/** What the caller passed. In an output with `repeatFor`, `key` names the entry of that setting. */
declare const args: { readonly [name: string]: any };
