import { hash } from 'node:crypto';
import type { CheckFinding } from '../protocol/finding.js';
import type { Evidence } from '../protocol/objects.js';
import { type Outputs, textsOfFiles } from './output-tree.js';

/** Such a refusal depends on what other objects write, so the same text can pass later. */
const CROSS_REFERENCE = /already|declared|defined|duplicate|exist|find|found|no such|same name/i;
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

function fileDigest(outputs: Outputs, file: string): string {
  const [texts = []] = textsOfFiles(outputs, [file]);
  return hash('sha256', texts.join(''));
}

function textDigest(text: string, withServers: boolean): string {
  return hash('sha256', (withServers ? text : text.replace(SERVER_LINES, '')).trimEnd());
}
