/**
 * The HTTP API between the playground's page and its server. This file imports nothing, so that the page can use it.
 *
 * The printed URL is `http://127.0.0.1:PORT/#token=TOKEN`. Every `/api` request sends `Authorization: Bearer TOKEN`.
 * The static files need no token. Their Content-Security-Policy allows inline styles but no inline scripts.
 *
 *   GET  /api/session                 -> Session
 *   POST /api/evaluate    Workspace   -> Evaluation
 *   POST /api/source-map  Workspace   -> SourceMap
 *   POST /api/export      Workspace   -> ExportedTest
 *
 * Requests are answered in order; one that is aborted before its turn is skipped. A mistake in the workspace is a
 * diagnostic of the Evaluation. Any status other than 200 has an ApiError. Lines and columns start at 1.
 */

/** How long the page waits after a keystroke before it evaluates. */
export const DEBOUNCE_MS = 150;

/** Everything that the user can edit. */
export interface Workspace {
  /** The `id` of the example that it began as. */
  readonly example: string;
  /** Text by file name: the configuration (`.yaml`, first), its templates (`.eta`) and modules (`.js`). */
  readonly files: Readonly<Record<string, string>>;
  /** The objects in the cluster, as YAML documents. */
  readonly objects: string;
  /** The manifest of one object. Empty for no change. */
  readonly change: string;
  readonly operation: 'apply' | 'delete';
}

export interface Example {
  readonly id: string;
  readonly title: string;
  /** What the example shows and what to try next. */
  readonly description: string;
  readonly workspace: Workspace;
  /** The file to show first. */
  readonly openFile: string;
  /** Other texts for the change. */
  readonly suggestions?: readonly { readonly label: string; readonly change: string }[];
}

export interface Completion {
  /** A name, a dotted path such as `resources.services.get`, or an annotation key. */
  readonly label: string;
  readonly type: 'function' | 'variable' | 'property';
  readonly detail: string;
  readonly info: string;
}

export interface Completions {
  readonly template: readonly Completion[];
  readonly annotations: readonly Completion[];
}

export interface Session {
  /** The page opens on the first. */
  readonly examples: readonly Example[];
  readonly completions: Completions;
  /** Facts to show once, such as that Secret data was replaced. */
  readonly notices: readonly string[];
}

export interface Position {
  readonly editor: 'files' | 'objects' | 'change';
  /** The key in `Workspace.files`, if the editor is `files`. */
  readonly file?: string;
  readonly line: number;
  /** Absent if the whole line is meant. */
  readonly column?: number;
}

export interface Diagnostic {
  readonly severity: 'error' | 'warning';
  readonly message: string;
  readonly position?: Position;
}

export interface Verdict {
  readonly allowed: boolean;
  /** Why an allowed change says nothing about whether the object is valid. */
  readonly notJudged?: string;
  /** For example `kubectl apply -f change.yaml`. */
  readonly command: string;
  /** What kubectl prints, warnings included. */
  readonly text: string;
  readonly warnings: readonly string[];
  /** The output line that the checker refuses, without its indentation. */
  readonly refusedLine?: string;
}

export interface Hunk {
  readonly oldStart: number;
  readonly newStart: number;
  /** Each starts with `+`, `-` or a space. */
  readonly lines: readonly string[];
}

export interface OutputDiff {
  readonly name: string;
  readonly status: 'unchanged' | 'changed' | 'added' | 'removed';
  readonly hunks: readonly Hunk[];
}

export interface OutputFile extends OutputDiff {
  /** With the change applied, if that renders. Empty if the change removes the file. */
  readonly text: string;
}

export interface Reload {
  readonly action: 'none' | 'runtime' | 'reload';
  /** One sentence. */
  readonly reason: string;
  /** The Runtime API commands, if the action is `runtime`. */
  readonly commands: readonly string[];
}

export interface TrafficImpact {
  /** One sentence, which also counts the impacts that have no row. */
  readonly summary: string;
  readonly rows: readonly {
    readonly sign: '+' | '-' | '~';
    readonly route: string;
    readonly change: string;
    /** For example `Ingress shop/web`. */
    readonly object: string;
  }[];
}

export interface Instance {
  /** For example `Ingress shop/web`. */
  readonly object: string;
  readonly state: 'executed' | 'reused' | 'removed';
  /** Why it was executed or removed. */
  readonly reason?: string;
}

export interface ComponentWork {
  readonly name: string;
  /** The start of its template. */
  readonly position?: Position;
  readonly instances: readonly Instance[];
}

export interface Work {
  readonly executed: number;
  readonly reused: number;
  readonly components: readonly ComponentWork[];
}

export interface Evaluation {
  readonly diagnostics: readonly Diagnostic[];
  /** Absent without a change, or if an error prevented the review. */
  readonly verdict?: Verdict;
  /** Absent unless the change is allowed and rendered. */
  readonly impact?: TrafficImpact;
  /** The main file is first. Empty if nothing renders. */
  readonly outputs: readonly OutputFile[];
  /** The outputs that differ from those of the example's own files, for the same objects and change. */
  readonly edits: readonly OutputDiff[];
  readonly reload?: Reload;
  readonly work?: Work;
  /** For the edited configuration. Absent if it or the objects cannot be parsed. */
  readonly completions?: Completions;
  /** Whether the render of `files` and `objects` was reused from the previous request. */
  readonly warm: boolean;
  readonly milliseconds: number;
}

export interface ObjectSource {
  readonly label: string;
  readonly editor: 'objects' | 'change';
  /** The first and last line of its YAML document. */
  readonly line: number;
  readonly endLine: number;
}

/** The origin of one output line. A line can have several. Filter by `template` or `object` for the reverse direction. */
export interface Mapping {
  readonly output: string;
  readonly line: number;
  readonly template?: Position;
  readonly component?: string;
  /** An index into `SourceMap.objects`. */
  readonly object?: number;
}

/** Describes `Evaluation.outputs` of the same workspace. It takes a cold render, so request it after the verdict. */
export interface SourceMap {
  readonly objects: readonly ObjectSource[];
  readonly mappings: readonly Mapping[];
}

export interface ExportedTest {
  readonly fileName: string;
  /** How to run it. */
  readonly command: string;
  readonly text: string;
}

export interface ApiError {
  readonly error: string;
}
