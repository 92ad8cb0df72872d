import { hasUsedLimit } from '../../util/cpu-time.js';
import { instanceLabel, parseInstanceKey } from '../protocol/keys.js';
import type { ReconcileReply } from '../protocol/messages.js';
import type { QuarantineManager } from '../quarantine/quarantine-manager.js';
import type { RenderSession } from '../session/render-session.js';

/** An instance is blamed for a timeout if it has used this share of the timeout on a CPU. */
const BLAMED_SHARE = 0.1;
/** With no instance running, an output's own template may be endless. From this factor on, reviews get a turn first. */
const MAX_FACTOR = 4;

/** The time that a render has had. */
export interface TimeUsed {
  readonly renderMs: number;
  readonly cpuMs: number;
}

/** Makes sure that the render after a timeout gets further: it has one object less, or twice the time. */
export class RenderTimeout {
  /** Multiplies `render.timeout`. */
  factor = 1;

  constructor(private readonly quarantines: QuarantineManager) {}

  expired({ running, runningMs }: RenderSession, used: TimeUsed, timeoutMs: number, cold: boolean): ReconcileReply {
    // A cold render gets more wall time only to make up for CPU time that it did not get.
    const message = `the render took longer than ${cold ? timeoutMs : timeoutMs * this.factor} ms (render.timeout)`;
    const stopped = { kind: 'stopped', why: 'timeout', message } as const;
    const extended = { ...stopped, message: `${message}; the next may take twice as long`, again: 'now' } as const;
    if (cold && !hasUsedLimit(used.cpuMs, timeoutMs)) {
      this.factor *= 2;
      return extended;
    }
    if (cold) {
      const detail = running === undefined ? '' : `; ${instanceLabel(parseInstanceKey(running.key))} was running`;
      return { ...stopped, message: message + detail };
    }
    // At least this much, even if the render had a CPU for all the time before the instance.
    const instanceCpuMs = Math.min(runningMs, used.cpuMs - (used.renderMs - runningMs));
    if (instanceCpuMs < timeoutMs * BLAMED_SHARE) {
      if (running === undefined && this.factor >= MAX_FACTOR) return { ...stopped, again: 'later' };
      this.factor *= 2;
      return extended;
    }
    // A resource projection runs for no single object.
    if (running !== undefined && running.subject.ref.name !== '')
      this.quarantines.putTimedOut(running.subject.ref, running.spec.name);
    return { ...stopped, again: 'now' };
  }
}
