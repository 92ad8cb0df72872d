// A parsed snippet.
import type { PathMatch } from '../../common/path-match.js';
import type { HeaderEdit, Text } from '../../values/headers.js';
import type { AuthVariable } from '../external-auth/model.js';
import { isRefusal } from '../fixed-responses/model.js';
import type { Reply } from '../fixed-responses/values.js';
import type { AddressRule } from '../source-ranges/feature.js';

/** The directives of a snippet, or of a `location` or an `if` in it. */
export interface Block {
  /** `proxy_set_header` and `grpc_set_header`. */
  proxy: HeaderEdit[];
  grpc: HeaderEdit[];
  /** `proxy_hide_header`. */
  hidden: HeaderEdit[];
  /** `more_set_headers` and `more_clear_headers`. */
  more: HeaderEdit[];
  /** `add_header`. */
  added: HeaderEdit[];
  /** `allow` and `deny`. */
  access: AddressRule[];
  /** They run in order, before `reply`. */
  steps: Step[];
  defaultType?: string;
  /** The first `return`. */
  reply?: Reply;
  isInternal?: true;
}

export interface Location extends Block {
  path: PathMatch;
  /** The modifier `^~`. */
  skipsRegex: boolean;
  reply: Reply;
}

export interface Snippet extends Block {
  locations: Location[];
  satisfiesAny?: boolean;
  settings?: SnippetSettings;
  /** `auth_request_set`. */
  authVariables?: AuthVariable[];
}

export interface SnippetSettings {
  proxySslName?: string;
  proxySslServerName?: boolean;
  grpcReadSeconds?: number;
  grpcSendSeconds?: number;
  allowsUnderscores?: true;
}

export interface IfStep {
  type: 'if';
  test: Test;
  block: Block;
  /** It stands for `limit_except`. */
  isMethodLimit?: true;
  /** It holds only for the clients that these rules deny. The first match decides. */
  clients?: AddressRule[];
}

export type Step = IfStep | { type: 'set'; name: string; value: Text } | RewriteStep;

export interface RewriteStep {
  type: 'rewrite';
  test: Test;
  /** A path, or the URL of a redirect. */
  target: string;
  /** The status of a redirect. */
  status?: number | undefined;
  /** `last` or `break`: no further step runs. */
  stops: boolean;
  /** NGINX chooses a location for the new path. */
  relocates: boolean;
}

export interface Test {
  variable: string;
  regex: PathMatch;
  isNegated?: boolean;
  /** The numbers of the groups that later values use. */
  groups: number[];
}

export function emptyBlock(): Block {
  return { proxy: [], grpc: [], hidden: [], more: [], added: [], access: [], steps: [] };
}

/** With those inside an `if`. */
export function allSteps(block: Block | undefined): Step[] {
  return (block?.steps ?? []).flatMap((step) => (step.type === 'if' ? [step, ...step.block.steps] : [step]));
}

export function rewritesIn(block: Block | undefined): RewriteStep[] {
  return allSteps(block).filter((step) => step.type === 'rewrite');
}

/** How the outcome of a condition can refuse a request. Through a variable, either outcome can. */
export type AccessEffect = 'directly' | 'by variable' | undefined;

export function isRefusingStep(step: Step): boolean {
  return step.type === 'if' && step.block.reply !== undefined && isRefusal(step.block.reply);
}

/** Whether the block is an `if` that changes the headers of a response that it does not give itself. */
export function changesHeaders(step: Step): boolean {
  return step.type === 'if' && !step.block.reply && step.block.more.length + step.block.added.length > 0;
}

declare module '../../backend/model.js' {
  interface FeatureSnippets {
    'backend-snippet-test': {
      flag: string;
      guard: LogFormat;
      subject: LogFormat;
      test: Test;
      decidesAccess: AccessEffect;
      clients: AddressRule[] | undefined;
    };
    'backend-snippet-rewrite': { step: RewriteStep; target: LogFormat; routes: RouteChoice[] };
  }
}

/** A route that a rewritten path may match. The first match decides. */
export interface RouteChoice {
  pattern: string;
  /** It leads to the backend that has the request. */
  isOwn: boolean;
}
