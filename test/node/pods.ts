import type { Installation } from './installation.js';

export const namesOf = (pods): string[] => pods.map(({ metadata }) => metadata.name).sort();

export const addressesOf = (pods): string[] => pods.map(({ status }) => status.podIP).sort();

export const isReady = ({ status }): boolean =>
  status.conditions?.some((one) => one.type === 'Ready' && one.status === 'True');

export const containerOf = ({ status }, name: string) =>
  [...(status.initContainerStatuses ?? []), ...status.containerStatuses].find((one) => one.name === name);

export const idOf = (container): string => container.containerID.replace('containerd://', '');

/** NaN if the Pod has no such metric. */
export async function metricOf(install: Installation, { status }, name: string, port = 8081): Promise<number> {
  const metrics = await install.shell(`curl -sSf -m 5 http://${status.podIP}:${port}/metrics`);
  return Number(new RegExp(`^${name} (.*)`, 'm').exec(metrics)?.[1]);
}
