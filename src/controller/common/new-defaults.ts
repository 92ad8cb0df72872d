// What a default of this release does to an object that the previous release served (docs/guides/upgrade.md#new-defaults).
import { type Instance, objectKey } from './instance.js';

export interface NewDefault {
  /** What now happens to the object's requests or writes, and why. */
  effect: string;
  /** What its owner does before the upgrade. */
  step: string;
  /** It stops the upgrade. Otherwise requests are redirected, a limit of the object's own starts to hold, or only a write is denied. */
  closes: boolean;
}

/** Only `rendergate upgrade-check` renders with the setting, so other renders pay nothing. */
export function reportNewDefault(
  instance: Pick<Instance, 'renderSubject' | 'event' | 'extraContext'>,
  { effect, step, closes }: NewDefault,
): void {
  if (!instance.extraContext.upgradeFrom) return;
  const reason = closes ? 'ClosedByUpgrade' : 'ChangedByUpgrade';
  instance.event('Warning', reason, `${objectKey(instance)}: ${effect}; ${step}`);
}
