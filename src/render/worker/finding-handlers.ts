import { findString } from '../../util/find-field.js';
import type { Outputs } from '../output/output-tree.js';
import { faultOfObject, traceFinding } from '../output/tracer.js';
import type { CheckFinding, FindingApi, Reported } from '../protocol/finding.js';
import { storedAlias } from '../protocol/keys.js';
import type { TracedFault } from '../protocol/traced-fault.js';
import { blameOf, isSelfContained, namesAddedLine } from '../quarantine/named-lines.js';
import { outputsOfNamespace, outputsOfObjects } from '../scope/partial-outputs.js';
import { chunkTreesOf, textChanges } from '../scope/text-changes.js';
import { isSecretAlias } from '../session/private-reads.js';
import type { Renderer } from './renderer.js';
import type { Handlers } from './request-loop.js';

/** The main thread searches this text for each word of a message, and all other reviews wait for that. */
const MAX_OWN_TEXT = 16_384;

export function findingHandlers(renderer: Renderer): Pick<Handlers, keyof FindingApi> {
  return {
    trace: (reported) => trace(renderer, reported),
    traceAdded: (reported) => traceAdded(renderer, reported),
    traceTo: ({ render, object, text }) => faultOfObject(renderer.context, renderer.renders.of(render), object, text),
    isolate: (request) => isolate(renderer, request),
    ownWords: (request) => ownWords(renderer, request),
  };
}

function trace(renderer: Renderer, reported: Reported): readonly TracedFault[] {
  const render = renderer.renders.of(reported.render);
  const { outputs, findings } = located(renderer, reported);
  const passed = renderer.lastPassed?.outputs;
  const changes = passed && [...textChanges(passed, render.outputs)];
  return findings.flatMap((finding) =>
    traceFinding(renderer.context, { ...render, outputs }, finding).map((fault): TracedFault => {
      if (fault.object === undefined) return fault;
      const isOfFile = fault.evidence !== undefined && 'file' in fault.evidence;
      if (isOfFile && finding.isOfOtherChecker !== true) return { ...fault, blame: 'proven' };
      const evidence = isSelfContained(outputs, finding) ? fault.evidence : undefined;
      return { ...fault, evidence, blame: blameOf(outputs, finding, changes) };
    }),
  );
}

function traceAdded(renderer: Renderer, reported: Reported): readonly TracedFault[] {
  const render = renderer.renders.of(reported.render);
  const { outputs, findings } = located(renderer, reported);
  const changes = [...textChanges(renderer.accepted?.outputs ?? render.outputs, render.outputs)];
  return findings
    .filter((finding) => namesAddedLine(outputs, finding, changes))
    .flatMap((finding) => {
      const traced = traceFinding(renderer.context, { ...render, outputs }, finding);
      // HAProxy also warns of what a template does on purpose, such as two servers with one cookie. No field changes that.
      return finding.isOfOtherChecker === true ? traced : traced.filter(({ field }) => field !== undefined);
    });
}

/** The findings, and the outputs that their line numbers refer to. */
function located(
  { renders, checks }: Renderer,
  { render: id, findings, scope = 'full' }: Reported,
): { readonly outputs: Outputs; readonly findings: readonly CheckFinding[] } {
  const render = renders.of(id);
  return {
    outputs: checks.outputs(render, scope),
    findings: findings.map((finding) => checks.restore(render, scope, finding)),
  };
}

function isolate(renderer: Renderer, request: FindingApi['isolate'][0]): FindingApi['isolate'][1] {
  const { renders, checks, context } = renderer;
  const { object, withNamespace } = request;
  // A render keeps its plan, so another plan needs a copy.
  const copy = { ...renders.of(request.render) };
  const own = outputsOfObjects(copy.outputs, [object]);
  const writesText = [...own.values()].flatMap(chunkTreesOf).some((tree) => tree !== undefined);
  const isEnough = !withNamespace || (writesText && context.plan.config.check.scope === 'independent');
  const plan = checks.planAlone(copy, isEnough ? own : outputsOfNamespace(copy.outputs, object.namespace));
  return { render: renders.keep(copy), digest: plan.digest, plan };
}

function ownWords({ renders, context: { plan } }: Renderer, { render, object }: FindingApi['ownWords'][0]): string {
  if (isSecretAlias(plan.config, object.alias)) return '';
  const snapshot = renders.of(render).snapshot(storedAlias(plan.derivable, object.alias));
  let words = '';
  findString(snapshot.find(object.namespace, object.name), '', (value, path) => {
    words += `${value} ${path} `;
    return words.length >= MAX_OWN_TEXT;
  });
  return words.slice(0, MAX_OWN_TEXT);
}
