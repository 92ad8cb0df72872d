import type { VNode } from 'preact';
import type { Evaluation, Position, Reload } from '../api.js';
import { count, formatPosition } from '../format.js';
import { problemsOf } from '../problems.js';
import type { Answer } from '../use-answer.js';
import { ImpactTable } from './impact.js';

interface Props {
  readonly answer: Answer<Evaluation>;
  readonly onOpen: (position: Position) => void;
  readonly onRetry: () => void;
}

const RELOAD_TITLES: Record<Reload['action'], string> = { none: 'No reload', runtime: 'No reload', reload: 'Reload' };

function headline({ value, error }: Answer<Evaluation>): [title: string, tone: 'good' | 'bad' | 'warning' | 'neutral'] {
  if (error !== undefined) return ['Request failed', 'warning'];
  if (!value) return ['Starting', 'neutral'];
  const { verdict, diagnostics } = value;
  if (!verdict)
    return diagnostics.some(({ severity }) => severity === 'error')
      ? ['Not reviewed', 'warning']
      : ['No change to review', 'neutral'];
  if (!verdict.allowed) return ['Denied', 'bad'];
  if (verdict.notJudged !== undefined) return ['Not judged', 'warning'];
  const { length } = verdict.warnings;
  return length > 0 ? [`Allowed with ${count(length, 'warning')}`, 'warning'] : ['Allowed', 'good'];
}

export function VerdictPane({ answer, onOpen, onRetry }: Props): VNode {
  const [title, tone] = headline(answer);
  const { verdict, impact, reload, diagnostics = [], milliseconds } = answer.value ?? {};
  const problems = problemsOf(diagnostics, verdict);
  const printed = problems.flatMap(({ inVerdict, positions }) => (inVerdict ? positions : []));
  const links = (positions: readonly Position[]): VNode[] =>
    [...new Map(positions.map((position) => [formatPosition(position), position]))].map(([label, position]) => (
      <button class="link" onClick={() => onOpen(position)}>
        {label}
      </button>
    ));
  return (
    <section class={`pane verdict ${tone}`} aria-label="Verdict" aria-busy={answer.stale}>
      <div class="bar">
        <h2 aria-live="polite">{title}</h2>
        <small>
          {answer.stale ? 'Rendering and checking…' : milliseconds !== undefined && `${Math.round(milliseconds)} ms`}
        </small>
      </div>
      <div class="scroll padded" tabIndex={0}>
        {answer.error !== undefined && (
          <p role="alert">
            {answer.error} <button onClick={onRetry}>Try again</button>
          </p>
        )}
        {verdict?.notJudged !== undefined && <p>The API server stores this change, but {verdict.notJudged}.</p>}
        {verdict && (
          <pre>
            <span class="muted">{`$ ${verdict.command}\n`}</span>
            {verdict.text}
          </pre>
        )}
        {impact && <ImpactTable impact={impact} />}
        {answer.value && tone === 'neutral' && <p>Paste a manifest into Proposed change to see its verdict.</p>}
        {problems
          .filter(({ inVerdict }) => !inVerdict)
          .map(({ message, positions }) => (
            <div>
              <pre>{message}</pre>
              <div class="row">{links(positions)}</div>
            </div>
          ))}
      </div>
      {printed.length > 0 && <div class="foot row">Go to {links(printed)}</div>}
      {reload && verdict?.allowed && (
        <div class="foot" tabIndex={0}>
          <strong class={`badge ${reload.action === 'reload' ? 'warning' : 'good'}`}>
            {RELOAD_TITLES[reload.action]}
          </strong>{' '}
          {reload.reason}
          {reload.commands.length > 0 && <pre>{reload.commands.join('\n')}</pre>}
        </div>
      )}
    </section>
  );
}
