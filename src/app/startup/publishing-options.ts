import type { ReloadFlags, ReloadObservers } from './open-reloader.js';
import type { Iteration } from '../iterations/iteration.js';
import type { LeaderTasks } from '../leader-tasks.js';
import type { ServerFacts } from '../pod-facts.js';
import type { RuntimeOptions } from '../runtime.js';

export interface PublishFlags extends ReloadFlags {
  readonly namespace?: string;
  /** Accepted configurations are published to this Secret too. */
  readonly publishSecret?: NamespacedName;
  /** Nothing is published to the output directory. */
  readonly secretOnly?: boolean;
  /** The Service of the Secret's followers. They reload their own HAProxy and report what it runs. */
  readonly followers?: NamespacedName;
  readonly host?: string;
  /** Where followers connect. Default: any free port. */
  readonly streamPort?: number;
  /** Where they find all servers, as HOST:PORT. */
  readonly streamAddress?: readonly string[];
}

export interface PublishObservers extends ReloadObservers {
  readonly leaderTasks: Pick<LeaderTasks, 'eachTerm' | 'termNumber'>;
  readonly iteration: () => Pick<Iteration, 'publishedAgeMs' | 'liveEndpoints' | 'withdrawals'> | undefined;
  /** Takes what has to be closed at shutdown. */
  readonly onOpen: (part: { close(): void }) => void;
}

export interface Publishing extends Pick<RuntimeOptions, 'publishTo' | 'reloader' | 'directory'> {
  readonly publishFacts?: () => Pick<ServerFacts, 'published' | 'storeProblem' | 'followers'>;
}

export interface NamespacedName {
  /** Default: the namespace of this installation. */
  readonly namespace?: string;
  readonly name: string;
}
