import { randomUUID } from 'node:crypto';
import { ownName } from '../../util/own-namespace.js';

export interface OwnProcess {
  readonly pid: number;
  readonly env: NodeJS.ProcessEnv;
}

/** What the main processes of one container have in common. The kubelet never runs two of them at once. */
function containerPrefix({ pid, env }: OwnProcess): string | undefined {
  return pid === 1 && env['POD_UID'] !== undefined ? `${ownName()}_${env['POD_UID']}_` : undefined;
}

/** A unique holder identity for the Lease. */
export function newIdentity(own: OwnProcess = process): string {
  return (containerPrefix(own) ?? `${ownName()}_`) + randomUUID().slice(0, 8);
}

/** Whether another holder has certainly ended, because this process runs in its place. */
export function isEarlierProcess(holder: string, own: OwnProcess = process): boolean {
  const prefix = containerPrefix(own);
  return prefix !== undefined && holder.startsWith(prefix);
}
