// Publishes the names that get a certificate of this Ingress, for the crt-list.
import { type IfFits, text, unique } from 'rendergate';
import type { Rank } from '../../common/cells.js';
import { isOtherNamespace, ownerOf } from '../../common/claims.js';
import { wildcardOf } from '../../common/hostnames.js';
import { type Instance, SAME_IN_NGINX, warn } from '../../common/instance.js';
import { reportNewDefault } from '../../common/new-defaults.js';
import { ingressEntryPoint } from '../../common/traffic.js';
import { listenerCertificates } from '../../features/shared-gateway/cells.js';
import { ingressPlanOf } from '../claims.js';
import type { IngressPlan } from '../types.js';
import { chooseOffer, type Offer, wildcardOffer } from './choice.js';
import { clientAuthOf } from './crt-list.js';
import { type LineGroup, lineGroupOf } from './line-groups.js';
import { hostsBelowCell, hostsOf } from './tls.js';

type ServingInstance = Instance & { ifFits: IfFits };

/** A name, and the certificates that it gets. */
type Choice = { name: string; offer: Offer };

/** The object that publishes choices, and the names for which it asks for TLS. */
type Publisher = { rank: Rank; listed: Set<string> };

export function publishServedCertificates(instance: ServingInstance): void {
  const plan = ingressPlanOf(instance);
  if (!plan) return;
  const offered = plan.certificates.filter(({ isDefault }) => !isDefault);
  const listed = new Set(offered.flatMap(({ hosts }) => hosts));
  const covered = hostsOf(plan).filter((host) => listed.has(wildcardOf(host)));
  const own = choicesFor(instance, [...listed, ...covered]);
  warnAboutOthers(instance, plan, own);
  for (const choice of own.values()) reportYielded(instance, choice);
  const groups = publishChoices(instance, publisherOf(plan), [...own.values()]);
  groups.push(...publishForNeighbors(instance, plan, listed));
  if (groups.length > 0) instance.shared.publish('line-groups', plan.rank, groups);
}

function reportYielded(instance: Instance, { name, offer }: Choice): void {
  if (!offer.isGuest || offer.rank !== null || !name.startsWith('*')) return;
  reportNewDefault(instance, {
    effect: `the hosts of other namespaces below ${name} get the default certificate in place of this one`,
    step: 'if they need this one, make it extraContext.defaultCertificate',
    closes: false,
  });
}

function publisherOf({ rank, certificates }: IngressPlan): Publisher {
  return { rank, listed: new Set(certificates.flatMap(({ hosts }) => hosts)) };
}

function choicesFor(instance: Instance, names: readonly string[]): Map<string, Choice> {
  const choices = new Map<string, Choice>();
  for (const name of unique(names)) {
    const offer = chooseOffer(instance, name);
    if (offer) choices.set(name, { name, offer });
  }
  return choices;
}

/** An Ingress without spec.tls has no instance of this component, so the one with its namespace's wildcard acts for it. */
function publishForNeighbors(instance: ServingInstance, plan: IngressPlan, listed: Set<string>): LineGroup[] {
  const { shared, renderSubject } = instance;
  const wildcards = [...listed].filter((name) => {
    if (!name.startsWith('*')) return false;
    const offer = shared.select('routing', 'certificate-offer', `${renderSubject.namespace} ${name}`);
    return offer?.rank === plan.rank && chooseOffer(instance, name)?.rank !== plan.rank;
  });
  const hosts = wildcards.flatMap((name) => shared.selectValues('routing', hostsBelowCell(instance, name)));
  if (hosts.length === 0) return [];
  let groups: LineGroup[] = [];
  const fitted = instance.ifFits(() => {
    groups = publishChoices(instance, publisherOf(plan), [...choicesFor(instance, hosts).values()]);
    return text``;
  });
  if (fitted) return groups;
  warn(instance, 'WildcardTooWide', `too many hosts depend on ${wildcards[0]}; give their Ingresses a tls entry`);
  return [];
}

/** Several Ingresses of a namespace can publish one choice. Returns the groups of lines that this one may have to write. */
export function publishChoices(instance: Instance, own: Publisher, choices: Choice[]): LineGroup[] {
  const { shared, traffic } = instance;
  const entryPoint = ingressEntryPoint(instance.extraContext);
  const groups = new Map<string, LineGroup>();
  for (const { name, offer } of choices) {
    if (isOtherNamespace(instance, offer.rank ?? undefined) || isImplied(instance, name, offer)) continue;
    const { certificates, hasEcdsa, names, outOfDate } = offer;
    const isOwn = offer.rank === own.rank && own.listed.has(name);
    const rank = `${isOwn ? '' : '~~'}${own.rank}`;
    const title = isOwn ? `the certificate for ${name}` : null;
    const isWildcard = name.startsWith('*');
    const files = certificates.map(({ file }) => file);
    shared.publish('served', name, { rank: own.rank, ...(isWildcard && { files, hasEcdsa }) }, { rank, title });
    for (const { secret } of certificates) {
      traffic.certificate({ entryPoint, host: name, secret, rank, names, outOfDate });
    }
    if (isWildcard) continue;
    if (!hasEcdsa) shared.publish(`rsa-hosts ${wildcardOf(name)}`, name, name);
    for (const file of files) {
      const group = lineGroupOf(instance, file, name, clientAuthOf(instance, name));
      shared.publish(`names of ${group.id}`, name, name);
      groups.set(group.id, group);
    }
  }
  for (const id of groups.keys()) shared.publish('line-writer', id, own.rank, { rank: own.rank, title: null });
  return [...groups.values()];
}

/** Whether a host that nobody has listed gets this certificate from the entry of its wildcard anyway. */
function isImplied(instance: Instance, name: string, offer: Offer): boolean {
  if (instance.shared.select('routing', 'certificate', name) || listenerCertificates(instance, name)) return false;
  return wildcardOffer(instance, name)?.rank === offer.rank;
}

function warnAboutOthers(instance: Instance, plan: IngressPlan, choices: Map<string, Choice>): void {
  const ruleHosts = new Set(plan.hosts.map(({ host }) => host));
  const used = new Set<string>();
  for (const { name, offer } of choices.values()) {
    for (const { file } of offer.certificates) {
      used.add(`${file} ${name}`);
      // A copy of a wildcard certificate is there for the hosts of its own Ingress, unless that has a rule for the wildcard.
      if (!ruleHosts.has(wildcardOf(name))) used.add(`${file} ${wildcardOf(name)}`);
    }
  }
  for (const { file, hosts, isDefault } of plan.certificates) {
    for (const name of isDefault ? [] : hosts) {
      const offer = choices.get(name)?.offer;
      if (offer?.rank && offer.rank !== plan.rank && !used.has(`${file} ${name}`)) {
        const message = `${name} already uses the certificate of ${ownerOf(offer.rank)}`;
        warn(instance, 'CertificateTaken', message, SAME_IN_NGINX);
      }
    }
  }
}
