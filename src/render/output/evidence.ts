import { hash } from 'node:crypto';
import type { CheckFinding } from '../protocol/finding.js';
import type { Evidence } from '../protocol/objects.js';
import { hasSameFrame, textChanges } from '../scope/text-changes.js';
import { type Outputs, textsOfFiles } from './output-tree.js';

/** Stored verdicts of another version are checked again. Those of version 1 trusted any line that the checker named. */
export const EVIDENCE_VERSION = 2;

/** Such a refusal depends on what other objects write, so the same text can pass later. */
export const CROSS_REFERENCE = /already|declared|defined|duplicate|exist|find|found|no such|same name/i;
/** HAProxy reports a taken name at its second use, and an open `.if` at the end of the file. */
export const INTERFERENCE = /already|duplicate|same name|conflict|non-terminated/i;
const SERVER_LINES = /^[ \t]*server[ \t].*\n?/gm;

/** A fault in one line of a file, such as a crt-list, can be that of what the line refers to. */
export function fileEvidence(outputs: Outputs, file: string, finding: CheckFinding): Evidence | undefined {
  const isPlacedInside = finding.file === file && finding.line !== undefined;
  return isPlacedInside ? undefined : { file, digest: fileDigest(outputs, file) };
}

/** Endpoints change often, and cannot repair a line other than a server's own. */
export function lineEvidence(
  instance: string,
  text: string,
  line: string,
  finding: CheckFinding,
): Evidence | undefined {
  if (CROSS_REFERENCE.test(finding.text) || finding.mentions.length > 0) return undefined;
  const withServers = line.search(SERVER_LINES) !== -1;
  return { instance, withServers, digest: textDigest(text, withServers) };
}

/** Whether a render contains the refused text. `textOf` returns what an instance wrote. */
export function isWrittenIn(evidence: Evidence, outputs: Outputs, textOf: (instance: string) => string): boolean {
  const digest =
    'file' in evidence
      ? fileDigest(outputs, evidence.file)
      : textDigest(textOf(evidence.instance), evidence.withServers);
  return digest === evidence.digest;
}

/** Whether the outputs differ in more than the `server` lines of HAProxy. */
export function mayChangeVerdicts(before: Outputs, after: Outputs): boolean {
  for (const change of textChanges(before, after)) {
    if (!change.output.endsWith('.cfg')) return true;
    if (textDigest(change.before?.text ?? '', false) !== textDigest(change.after?.text ?? '', false)) return true;
  }
  return !hasSameFrame(before, after);
}

function fileDigest(outputs: Outputs, file: string): string {
  const [texts = []] = textsOfFiles(outputs, [file]);
  return hash('sha256', texts.join(''));
}

function textDigest(text: string, withServers: boolean): string {
  return hash('sha256', (withServers ? text : text.replace(SERVER_LINES, '')).trimEnd());
}
