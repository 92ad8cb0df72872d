// Host ownership. The components in ../../host-ownership publish the claims, and each front end asks permission.ts.
import type { Annotation } from '../../values/annotation.js';
import type { Feature } from '../feature.js';
import { checkDelegations } from './delegations.js';

const ANNOTATIONS = {
  delegateHosts: {
    name: 'delegate-hosts',
    changesMatching: true,
    parse: checkDelegations,
    multiline: true,
    expected: 'entries `HOST=NAMESPACE` or `HOST/PATH=NAMESPACE`, separated by commas or line breaks',
    description:
      'With [host ownership](../guides/host-ownership.md#delegate-a-host-or-a-path), lets another namespace serve a host of this one, or a path of it.',
    example: 'shop.example.com/blog=marketing',
  },
} satisfies Record<string, Annotation>;

export const HOST_OWNERSHIP = { annotations: ANNOTATIONS } satisfies Feature;
