import type { VNode } from 'preact';
import type { ComponentWork, Instance, Position, Work } from '../api.js';

/** Limits for each component, which keep the picture readable on a large cluster. */
const MAX_SQUARES = 40;
const MAX_REASONS = 3;

type Open = (position: Position) => void;

const isAffected = ({ state }: Instance): boolean => state !== 'reused';

/** One square for each instance, which is one component applied to one object. Closed, it leaves its room to a denial. */
export function WorkPane({ work, isOpen, onOpen }: { work: Work; isOpen: boolean; onOpen: Open }): VNode {
  const components = work.components
    .filter(({ instances }) => instances.length > 0)
    .sort((a, b) => Number(b.instances.some(isAffected)) - Number(a.instances.some(isAffected)));
  const removed = components.flatMap(({ instances }) => instances).filter(({ state }) => state === 'removed').length;
  return (
    <details class="pane work" aria-label="What ran again" open={isOpen}>
      <summary class="bar">
        <h2>
          What ran again <small>one square per template and object</small>
        </h2>
        <small class="row">
          <span class="square executed" /> {work.executed} executed <span class="square" /> {work.reused} reused
          {removed > 0 && (
            <>
              <span class="square removed" /> {removed} removed
            </>
          )}
        </small>
      </summary>
      <div class="scroll padded" tabIndex={0}>
        <table>
          <tbody>
            {components.map((component) => (
              <Row key={component.name} {...component} onOpen={onOpen} />
            ))}
          </tbody>
        </table>
      </div>
    </details>
  );
}

function Row({ name, position, instances, onOpen }: ComponentWork & { onOpen: Open }): VNode {
  const affected = instances.filter(isAffected);
  const reused = instances.filter((instance) => !isAffected(instance));
  const reasons = affected.map(({ object, state, reason }) => (
    <div>
      {object}
      <span class="muted">: {reason ?? state}</span>
    </div>
  ));
  return (
    <tr>
      <th scope="row">
        {position ? (
          <button class="link" onClick={() => onOpen(position)}>
            {name}
          </button>
        ) : (
          name
        )}
      </th>
      <td>
        <div class="squares" role="img" aria-label={`${reused.length} of ${instances.length} reused`}>
          {[...affected, ...reused].slice(0, MAX_SQUARES).map(({ object, state }) => (
            <span class={`square ${state}`} title={`${object}: ${state}`} />
          ))}
          {instances.length > MAX_SQUARES && <small>+{instances.length - MAX_SQUARES}</small>}
        </div>
      </td>
      <td>
        {reasons.length === 0 ? <span class="muted">all reused</span> : reasons.slice(0, MAX_REASONS)}
        {reasons.length > MAX_REASONS && (
          <details>
            <summary>{reasons.length - MAX_REASONS} more</summary>
            {reasons.slice(MAX_REASONS)}
          </details>
        )}
      </td>
    </tr>
  );
}
