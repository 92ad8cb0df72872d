// The shop's customer domains. They share a Service, a password Secret and a long list, and at times their backends.
import type { Fixtures, Site, State } from './model.js';
import { annotated, type Annotations, route, site, times } from './objects.js';

/** The preview takes both kinds past the number at which objects share backends. */
const countsOf = ({ hasPreview }: State): number[] => (hasPreview ? [12, 18] : [8, 14]);

/** Long enough for a file of its own. */
export function longList(address: string): string {
  return [...times(40, (index) => `192.0.2.${index}`), address].join();
}

export function customerSitesOf({ pods, isNewsRestricted }: State): Site[] {
  const web = pods['shop/web'];
  return [
    { host: 'c0.shop.test', pods: web, isRestricted: isNewsRestricted },
    ...[3, 4, 5].map((index) => ({ host: `c${index}.shop.test`, pods: web, isRestricted: index !== 3 })),
    ...[3, 4].map((index) => ({ host: `r${index}.shop.test`, gatewayPort: 80, pods: web, isRestricted: index !== 3 })),
  ];
}

/** The first Ingress writes the backend of the open ones, unless it is restricted itself. */
export function customersOf(state: State, { allowedClient }: Fixtures): object[] {
  const list = { 'allow-source-range': longList(allowedClient) };
  const rules: Annotations[] = [{}, list, { 'auth-secret': 'staff', 'ssl-redirect': 'false' }];
  const rulesOf = (index: number): Annotations | undefined =>
    index === 0 && state.isNewsRestricted ? list : rules[index % rules.length];
  const [ingresses = 0, routes = 0] = countsOf(state);
  return [
    ...times(ingresses, (index) => site(`shop/c${index}`, `c${index}.shop.test`, 'web', rulesOf(index))),
    ...times(routes, (index) =>
      annotated(
        route(`shop/r${index}`, 'http', `r${index}.shop.test`, 'web'),
        index % 3 === 1 ? { 'rendergate.dev/allow-source-range': list['allow-source-range'] } : {},
      ),
    ),
  ];
}
