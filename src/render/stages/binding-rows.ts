import type { ComponentSpec, RenderConfig, TemplateSource } from '../../config/render-config.js';
import { JsonTooLarge } from '../../store/json-value.js';
import { strictJson, StrictJsonError } from '../../store/strict-json.js';
import { TemplateFault } from '../../template/faults.js';
import type { TemplateHost } from '../../template/template-host.js';
import type { TemplateIo, TracePiece } from '../../template/template-io.js';
import { isRecord } from '../../util/is-record.js';
import { bindingFacts } from './binding-facts.js';
import { isProjection, type RenderPlan, sourceAliases } from '../session/plan.js';
import { descriptorProblem } from './projection-descriptor.js';
import { faultOf, placedAt, RenderFailure } from './template-fault.js';

export const NO_PROPS = Object.freeze({});

/** The result of a bindings template: deep-frozen props by alias. */
export class BindingRows {
  static readonly NONE = new BindingRows({});
  /** Canonical JSON of all rows, for comparison. */
  readonly text: string;

  constructor(private readonly rows: Readonly<Record<string, unknown>>) {
    this.text = JSON.stringify(rows);
  }

  /** The rows of a component without a bindings template. */
  static plain(sources: readonly string[]): BindingRows {
    return new BindingRows(Object.fromEntries(sources.map((alias) => [alias, NO_PROPS])));
  }

  get aliases(): readonly string[] {
    return Object.keys(this.rows);
  }

  props(alias: string): unknown {
    return Object.hasOwn(this.rows, alias) ? this.rows[alias] : undefined;
  }

  textOf(alias: string): string | undefined {
    const props = this.props(alias);
    return props === undefined ? undefined : JSON.stringify(props);
  }
}

/**
 * Runs a component's bindings template and parses its output. The template can read only `extraContext` and the
 * configuration. Throws RenderFailure with the template line that wrote the invalid text.
 */
export function renderBindings(
  plan: RenderPlan,
  host: TemplateHost,
  spec: ComponentSpec,
  bindings: TemplateSource,
  extraContext: RenderConfig['extraContext'],
  absent: ReadonlySet<string>,
): BindingRows {
  const call = { ...bindingFacts(plan, absent), extraContext };
  const io = { ...REFUSING_IO, isPresent: (alias: string) => !absent.has(alias) };
  let text = '';
  try {
    text = host.run(bindings, 'bindings', call, io);
    return new BindingRows(rowsOf(text, plan, spec));
  } catch (error) {
    const place =
      error instanceof BindingFault
        ? placeOfOffset(host.trace(bindings, 'bindings', call, io).pieces, error.offset, bindings)
        : undefined;
    const fault = faultOf(error, host.throwerOf(error, bindings), undefined, undefined, false);
    throw new RenderFailure([{ ...fault, reason: reasonOf(spec, fault.reason), ...placedAt(bindings, place) }]);
  }
}

function reasonOf({ name }: ComponentSpec, reason: string): string {
  return `the bindings of component ${name}: ${reason}`;
}

/** A fault at an offset in the template's output. */
class BindingFault extends TemplateFault {
  constructor(
    readonly offset: number,
    reason: string,
  ) {
    super(reason);
  }
}

function rowsOf(text: string, plan: RenderPlan, spec: ComponentSpec): Readonly<Record<string, unknown>> {
  const rows = parsed(text, plan.config.render.maxInstanceBytes);
  if (!isRecord(rows)) throw new BindingFault(0, `its text is not a JSON object of props by alias`);
  if (isProjection(spec) && Object.keys(rows).length > 1)
    throw new BindingFault(0, 'it selects several aliases; a resource projection publishes one object');
  const aliases = sourceAliases(plan.config);
  for (const [alias, props] of Object.entries(rows)) {
    const at = Math.max(0, text.indexOf(JSON.stringify(alias)));
    if (!aliases.includes(alias)) {
      const choices = aliases.join(', ');
      throw new BindingFault(
        at,
        `${JSON.stringify(alias.slice(0, 60))} is not an alias in spec.watchedResources (${choices})`,
      );
    }
    if (!isRecord(props)) throw new BindingFault(at, `the props for ${alias} are not an object; write {} for none`);
    const problem = isProjection(spec) ? descriptorProblem(plan, spec, alias, props) : undefined;
    if (problem !== undefined) throw new BindingFault(at, `the descriptor for ${alias} ${problem}`);
  }
  return rows;
}

function parsed(text: string, maxCharacters: number): unknown {
  try {
    return strictJson(text, { left: maxCharacters });
  } catch (error) {
    if (error instanceof StrictJsonError) throw new BindingFault(error.offset, `its text ${error.message}`);
    if (!(error instanceof JsonTooLarge)) throw error;
    throw new TemplateFault(`its text has more than ${maxCharacters} characters; the limit is render.maxInstanceBytes`);
  }
}

/** Maps an output offset to a position in the template. Pieces count lines from the start of the file instead. */
function placeOfOffset(
  pieces: readonly TracePiece[],
  offset: number,
  { firstLine }: TemplateSource,
): { readonly line: number; readonly column: number } | undefined {
  let left = offset;
  let found = pieces.at(-1);
  for (const piece of pieces) {
    if (left < piece.text.length) {
      found = piece;
      break;
    }
    left -= piece.text.length;
  }
  if (found === undefined) return undefined;
  const { text, code, line, column } = found;
  const written = left < text.length ? text.slice(0, left) : text.trimEnd();
  const before = code === '' ? written.split('\n').length - 1 : 0;
  return { line: line - firstLine + 1 + before, column: before === 0 ? column : 1 };
}

function refuse(): never {
  throw new TemplateFault(
    'a bindings template sees extraContext, plan, paths and settings only; what depends on objects belongs in the component itself',
  );
}

const REFUSING_IO: Omit<TemplateIo, 'isPresent'> = {
  list: refuse,
  get: refuse,
  find: refuse,
  publish: refuse,
  unique: refuse,
  partition: refuse,
  select: refuse,
  selectValues: refuse,
  count: refuse,
  exceeds: refuse,
  selects: refuse,
  event: refuse,
  status: refuse,
  declareTraffic: refuse,
  derive: refuse,
  fetch: refuse,
  hasPassed: refuse,
  mount: refuse,
  mountPlan: refuse,
  profile: refuse,
  backend: refuse,
};
