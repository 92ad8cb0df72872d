import { setTimeout as sleep } from 'node:timers/promises';
import { median } from '../statistics.js';

export interface Answer {
  /** 201 if the object was admitted. */
  readonly status: number;
  readonly ms: number;
  /** The `performance.now()` at which it arrived. */
  readonly endedAt: number;
}

export type Send = () => Promise<Answer>;

export function isAdmitted({ status }: Answer): boolean {
  return status === 201;
}

/** Sends at a fixed rate, however slowly the answers arrive. */
export async function openLoop(send: Send, perSecond: number, seconds: number): Promise<readonly Answer[]> {
  const started = performance.now();
  const answers: Promise<Answer>[] = [];
  for (let at = 0; at < perSecond * seconds; at++) {
    const earlyMs = started + (at * 1000) / perSecond - performance.now();
    if (earlyMs > 0) await sleep(earlyMs);
    answers.push(send());
  }
  return Promise.all(answers);
}

/** Each client sends its next request when it has an answer. */
export async function closedLoop(send: Send, clients: number, seconds: number): Promise<readonly Answer[]> {
  const end = performance.now() + seconds * 1000;
  const answers: Answer[] = [];
  const client = async (): Promise<void> => {
    while (performance.now() < end) answers.push(await send());
  };
  await Promise.all(Array.from({ length: clients }, client));
  return answers;
}

export function medianMs(answers: readonly Answer[]): number {
  return median(answers.map(({ ms }) => ms));
}

export function failuresOf(answers: readonly Answer[]): number {
  return answers.filter((answer) => !isAdmitted(answer)).length;
}

export function statusesOf(answers: readonly Answer[]): string {
  const statuses = [...new Set(answers.map(({ status }) => status))].sort();
  return statuses.map((one) => `${answers.filter(({ status }) => status === one).length} with ${one}`).join(', ');
}
