// A long list of networks is a file, named by its content. HAProxy loads it once, however many backends test it.
import { lines, parseOnce, type SafeText, sha256, text } from 'rendergate';
import { planningOf } from './cells.js';
import { UNKNOWN_CLIENT } from './client-address.js';
import type { Instance } from './instance.js';
import { includesMappedIpv4, isInNetwork } from './ip-address.js';

declare module './cells.js' {
  interface PlanningCells {
    /** The content of a directory of lists, by file name. */
    'network-list': string;
  }
}

const MAX_INLINE = 20;

interface NetworkFile {
  name: string;
  content: string;
  /** The networks that need a test of their own. */
  inline: string[];
}

/** Where the lists of the object are. */
export function listDirectoryOf(instance: Pick<Instance, 'renderSubject'>): string {
  return planningOf(instance).group === 'routing' ? 'networks/' : 'route-networks/';
}

/** While an object is planned: publishes the files that `aclLines` refers to. */
export function publishNetworks({ shared }: Pick<Instance, 'shared'>, ...lists: (string[] | undefined)[]): void {
  for (const file of lists.map(fileOf)) if (file) shared.publish('network-list', file.name, file.content);
}

/**
 * The lines that define an ACL for the clients in the networks.
 * @param directory Of the object that has published them. A short list needs none.
 * @param testOf The test for one network.
 */
export function aclLines(
  name: SafeText,
  networks: string[],
  directory: string | undefined,
  testOf: (network: string) => SafeText,
): SafeText {
  const file = fileOf(networks);
  const tests = (file?.inline ?? networks).map(testOf);
  if (file) tests.push(text`src -n -f ${(directory ?? '') + file.name}`);
  return lines([...tests.map((test) => text`  acl ${name} ${test}`), text``]);
}

function fileOf(networks: string[] | undefined): NetworkFile | undefined {
  return networks && networks.length > MAX_INLINE ? parseOnce(splitNetworks, networks) : undefined;
}

function splitNetworks(networks: string[]): NetworkFile | undefined {
  const isSpecial = (network: string): boolean => includesMappedIpv4(network) || isInNetwork(UNKNOWN_CLIENT, network);
  const { inline = [], listed = [] } = Object.groupBy(networks, (one) => (isSpecial(one) ? 'inline' : 'listed'));
  if (listed.length === 0) return undefined;
  const content = listed.map((network) => `${network}\n`).join('');
  return { name: `${sha256(content).slice(0, 32)}.lst`, content, inline };
}
