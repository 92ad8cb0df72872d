import { instanceLabel, parseInstanceKey } from '../protocol/keys.js';
import type { ReconcileReply } from '../protocol/messages.js';
import type { QuarantineManager } from '../quarantine/quarantine-manager.js';
import type { RenderSession } from '../session/render-session.js';

/** An instance is blamed for a timeout if it has run for this share of the timeout. */
const BLAMED_SHARE = 0.1;
/** With no instance running, an output's own template may be endless. From this factor on, reviews get a turn first. */
const MAX_FACTOR = 4;

/** Makes sure that the render after a timeout gets further: it has one object less, or twice the time. */
export class RenderTimeout {
  /** Multiplies `render.timeout`. */
  factor = 1;

  constructor(private readonly quarantines: QuarantineManager) {}

  expired({ running, runningMs }: RenderSession, timeoutMs: number, cold: boolean): ReconcileReply {
    const message = `the render took longer than ${timeoutMs * this.factor} ms (render.timeout)`;
    const stopped = { kind: 'stopped', why: 'timeout', message } as const;
    if (cold) {
      const detail = running === undefined ? '' : `; ${instanceLabel(parseInstanceKey(running.key))} was running`;
      return { ...stopped, message: message + detail };
    }
    if (runningMs < timeoutMs * BLAMED_SHARE) {
      if (running === undefined && this.factor >= MAX_FACTOR) return { ...stopped, again: 'later' };
      this.factor *= 2;
      return { ...stopped, message: `${message}; the next may take twice as long`, again: 'now' };
    }
    // A resource projection runs for no single object.
    if (running !== undefined && running.subject.ref.name !== '')
      this.quarantines.putTimedOut(running.subject.ref, running.spec.name);
    return { ...stopped, again: 'now' };
  }
}
