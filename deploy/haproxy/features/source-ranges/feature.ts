// Lists of allowed and denied client addresses.
import type { AccessRule } from 'rendergate';
import type { Policy } from '../../backend/model.js';
import type { Annotation, SettingsOf } from '../../values/annotation.js';
import { NETWORKS, parseNetworks } from '../../values/basic.js';
import type { Feature } from '../feature.js';

const ANNOTATIONS = {
  allowSourceRange: {
    name: 'allow-source-range',
    appliesToRoutes: true,
    appliesToStreams: true,
    parse: parseNetworks,
    access: true,
    expected: NETWORKS,
    description: 'Accepts requests only from these [client addresses](routing.md#client-address). Others get a 403.',
    example: '192.0.2.0/24, 2001:db8::/32',
    nginx: { names: ['allowlist-source-range', 'whitelist-source-range'] },
  },
  denySourceRange: {
    name: 'deny-source-range',
    appliesToRoutes: true,
    appliesToStreams: true,
    parse: parseNetworks,
    access: true,
    expected: NETWORKS,
    description: 'Answers requests from these client addresses with a 403, even if `allow-source-range` includes them.',
    example: '192.0.2.128/25',
    nginx: { names: ['denylist-source-range'] },
  },
} satisfies Record<string, Annotation>;

type Settings = SettingsOf<typeof ANNOTATIONS>;

export interface SourceRanges {
  allow?: string[] | undefined;
  deny?: string[] | undefined;
}

declare module '../../backend/model.js' {
  interface Policy {
    sourceRanges?: SourceRanges | undefined;
  }
  interface FeatureSnippets {
    'backend-source-ranges': SourceRanges;
    'backend-connection-ranges': SourceRanges;
  }
}

export const SOURCE_RANGES = {
  annotations: ANNOTATIONS,
  objectPolicy: ({ allowSourceRange: allow, denySourceRange: deny }: Settings) =>
    (allow ?? deny) && { sourceRanges: { allow, deny } },
  origin: '*-source-range',
  rules: ({ sourceRanges }) => sourceRanges && [{ snippet: 'backend-source-ranges', args: sourceRanges }],
  accessRules: ({ sourceRanges }) =>
    sourceRanges && sourceRules(sourceRanges).map((rule) => ({ ...rule, status: 403 })),
} satisfies Feature;

export function sourceRules(sourceRanges: Policy['sourceRanges']): AccessRule[] {
  const rules: AccessRule[] = [];
  const { allow, deny } = sourceRanges ?? {};
  // A list with all addresses of both families refuses nobody.
  if (allow && !(allow.includes('0.0.0.0/0') && allow.includes('::/0')))
    rules.push({ type: 'allow list', values: allow, sources: 'allow' });
  if (deny) rules.push({ type: 'deny list', values: deny, sources: 'deny' });
  return rules;
}
