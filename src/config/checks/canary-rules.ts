import type { Diagnostics } from '../mistakes/diagnostics.js';
import { MAIN_FILE, type RenderConfig, templatesOf } from '../render-config.js';
import { CANARIES } from '../shipped-contract.js';

/** The shipped maps name a canary's backend beside the main one. A frontend that does not choose would reach neither. */
export function requireCanaryRules(config: RenderConfig, diagnostics: Diagnostics): void {
  const { setting, snippet } = CANARIES;
  if (config.extraContext[setting] !== true || !config.snippets.some(({ name }) => name === snippet)) return;
  const main = config.outputs.find(({ name }) => name === MAIN_FILE)?.content;
  if (main?.from !== 'template' || main.template.inherited) return;
  const call = new RegExp(`['"\`]${snippet}['"\`]`);
  if (templatesOf(config).some(({ inherited, text }) => !inherited && call.test(text))) return;
  const fix = `write <%~ snippet('${snippet}') %> after your last http-request rule, or set extraContext.${setting} to false to deny canaries`;
  diagnostics.add(['spec', 'outputs', MAIN_FILE], `has no rules for canaries, so their paths would fail; ${fix}`);
}
