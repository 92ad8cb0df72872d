import { packageVersion } from '../../util/package-root.js';
import type { Finding } from './findings.js';

const RULES: Readonly<Record<Finding['rule'], string>> = {
  denied: 'The change would be denied',
  unjudged: 'The change could not be judged',
  warning: 'The change causes a warning',
};

/** A SARIF 2.1.0 log with one run. */
export function formatSarif(findings: readonly Finding[]): string {
  const rules = Object.entries(RULES).map(([id, text]) => ({ id, shortDescription: { text } }));
  const driver = { name: 'rendergate', version: packageVersion(), rules };
  const log = {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [{ tool: { driver }, results: findings.map(toResult) }],
  };
  // If the log is printed in a CI job, "##[" would start a command.
  return `${JSON.stringify(log, null, 2).replaceAll('#', '\\u0023')}\n`;
}

function toResult({ rule, level, message, file, line }: Finding): object {
  const uri = file?.split('/').map(encodeURIComponent).join('/');
  const physicalLocation = { artifactLocation: { uri }, region: { startLine: line } };
  return {
    ruleId: rule,
    level,
    // Viewers turn "[text](target)" into a link, even in plain text.
    message: { text: message.replaceAll('](', '] (') },
    locations: uri === undefined ? [] : [{ physicalLocation }],
  };
}
