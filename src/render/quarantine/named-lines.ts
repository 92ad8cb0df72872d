/** Decides what the line that a checker names shows about its writer (docs/internals/architecture.md#when-a-check-fails). */
import { findSections } from '../../haproxy/section-finder.js';
import { type Chunk, chunkOf } from '../output/chunk-tree.js';
import { CROSS_REFERENCE, INTERFERENCE } from '../output/evidence.js';
import { lineOwner, type Outputs, type OutputTree } from '../output/output-tree.js';
import type { CheckFinding } from '../protocol/finding.js';
import { refKey } from '../protocol/keys.js';
import type { Blame } from '../protocol/traced-fault.js';
import { chunkTreesOf, type TextChange } from '../scope/text-changes.js';

interface NamedLine {
  readonly output: OutputTree;
  readonly chunk: Chunk;
  /** From 0, within the chunk. */
  readonly index: number;
}

/** `changes` are the differences from an output that has passed. A cold start has none to compare with. */
export function blameOf(outputs: Outputs, finding: CheckFinding, changes: readonly TextChange[] | undefined): Blame {
  const line = namedLine(outputs, finding);
  // The checker has refused a whole file.
  if (line === undefined) return finding.isOfOtherChecker === true ? 'suspected' : 'proven';

  const own = changes && changeAt(line, changes);
  const hasPassed = changes !== undefined && own === undefined;
  if (isReadAlone(line, finding) && !(hasPassed && CROSS_REFERENCE.test(finding.text))) return 'proven';
  if (changes === undefined) return 'suspected';
  if (own === undefined) return 'unchanged';

  const isOfOther = ({ writer }: TextChange): boolean => refKey(writer) !== refKey(own.writer);
  // Another checker can name a line in a harmless remark, and in the same form as an error.
  const proven = finding.isOfOtherChecker === true ? 'suspected' : 'proven';
  if (!changes.some(isOfOther)) return proven;
  if (!isAdded(line, own)) return 'unchanged';
  // An open block or a taken name is reported after its cause. The order in which several files are read is unknown.
  const position = changes.indexOf(own);
  const readEarlier = changes.filter(({ output }, at) => at < position || output !== own.output);
  return readEarlier.some(isOfOther) ? 'suspected' : proven;
}

/** Whether the finding is about a line that these changes add. */
export function namesAddedLine(outputs: Outputs, finding: CheckFinding, changes: readonly TextChange[]): boolean {
  const line = namedLine(outputs, finding);
  const change = line && changeAt(line, changes);
  return line !== undefined && change !== undefined && isAdded(line, change);
}

/** Whether the text of other objects cannot have caused the finding, except by not defining a name. */
export function isSelfContained(outputs: Outputs, finding: CheckFinding): boolean {
  const line = namedLine(outputs, finding);
  return line === undefined ? finding.isOfOtherChecker !== true : isReadAlone(line, finding);
}

/** HAProxy has no quotes or blocks that span lines, apart from sections and conditions. */
function isReadAlone({ output, chunk, index }: NamedLine, finding: CheckFinding): boolean {
  if (finding.isOfOtherChecker === true || INTERFERENCE.test(finding.text)) return false;
  if (!output.spec.name.endsWith('.cfg')) return true;
  const upToLine = chunk.text.split('\n', index + 1).join('\n');
  const startsItsSection = findSections(`\n${upToLine}`).length > 1;
  return startsItsSection;
}

function changeAt({ output, chunk }: NamedLine, changes: readonly TextChange[]): TextChange | undefined {
  return changes.find((change) => change.output === output.spec.name && change.after?.key === chunk.key);
}

function isAdded({ chunk, index }: NamedLine, { before }: TextChange): boolean {
  const text = chunk.text.split('\n')[index] ?? '';
  return before === undefined || !before.text.split('\n').includes(text);
}

function namedLine(outputs: Outputs, { file, line }: CheckFinding): NamedLine | undefined {
  if (file === undefined || line === undefined) return undefined;
  const output = outputs.get(file) ?? [...outputs.values()].find((tree) => isInDirectory(file, tree));
  if (output === undefined) return undefined;
  if (output.kind === 'directory') {
    const chunk = chunkOf(output.files, file.slice(output.spec.name.length));
    return chunk && { output, chunk, index: line - 1 };
  }
  const owner = lineOwner(output, line);
  if (owner?.kind !== 'instance') return undefined;
  const [chunk] = chunkTreesOf(output).flatMap((tree) => chunkOf(tree, owner.key) ?? []);
  return chunk && { output, chunk, index: owner.line };
}

function isInDirectory(file: string, { kind, spec }: OutputTree): boolean {
  return kind === 'directory' && file.startsWith(spec.name);
}
