// Publishes each policy under its targets, so that an object runs again only for a policy that can apply to it.
import { isName, listOf } from '../common/fields.js';
import type { ForeignPolicy, TargetRef, TargetSelector } from '../common/foreign-policy.js';
import { type Instance, objectKey, type Resources, warn } from '../common/instance.js';
import type { Optional } from '../common/kubernetes.js';
import { matchesSelector } from '../common/label-selector.js';
import { POLICY_KINDS, restrictsAccess } from './kinds.js';

/** Istio's policies are watched without Gateway API support too. */
type PolicyInstance = Omit<Instance<ForeignPolicy>, 'resources' | 'traffic'> & { resources: Partial<Resources> };

interface Target {
  ref: TargetRef;
  namespace: string;
  name: string;
  selector?: object;
}

const GATEWAY_GROUP = 'gateway.networking.k8s.io';
const TARGET_GROUPS: readonly unknown[] = [GATEWAY_GROUP, '', 'core'];
/** Istio's `selector` picks Pods, and those of a Gateway have this label. */
const GATEWAY_NAME_LABEL = `${GATEWAY_GROUP}/gateway-name`;

export function publishPolicy(instance: PolicyInstance): void {
  const { item, renderSubject, shared } = instance;
  const row = POLICY_KINDS[renderSubject.alias];
  if (!row || !restrictsAccess(row, item)) return;
  const targets = [...namedTargets(instance), ...selectedTargets(instance, row.kind)];
  targets.forEach(({ ref: { kind, sectionName }, namespace, name, selector }, index) => {
    if (kind === 'GatewayClass') warnAboutClass(instance, name);
    const policy = `${row.kind}/${namespace === renderSubject.namespace ? renderSubject.name : objectKey(instance)}`;
    shared.publish(`policies of ${kind} ${namespace}/${name}`, `${policy} ${index}`, {
      policy,
      controller: row.controller,
      ...(isName(sectionName) && { sectionName }),
      ...(selector && { selector }),
    });
  });
}

function isTarget<Ref extends TargetRef>(ref: Optional<Ref>): ref is Ref {
  return isName(ref?.kind) && TARGET_GROUPS.includes(ref.group ?? '');
}

/** None of the controllers follows a reference into another namespace. */
function namedTargets({ item: { spec }, renderSubject: { namespace } }: PolicyInstance): Target[] {
  const gateway = { kind: 'Gateway', name: spec?.selector?.matchLabels?.[GATEWAY_NAME_LABEL] } as TargetRef;
  return [spec?.targetRef, ...listOf(spec?.targetRefs), gateway]
    .filter(isTarget)
    .flatMap((ref) => (isName(ref.name) ? [{ ref, namespace, name: ref.name }] : []));
}

function selectedTargets(instance: PolicyInstance, policyKind: string): Target[] {
  return listOf(instance.item.spec?.targetSelectors)
    .filter(isTarget)
    .flatMap((ref) => {
      const selector = { matchLabels: ref.matchLabels ?? {}, matchExpressions: ref.matchExpressions ?? [] };
      const own = { namespace: instance.renderSubject.namespace, name: '*' };
      const { from = 'Same', selector: namespaces } = ref.namespaces ?? {};
      const places = from === 'Same' ? [own] : [own, ...grantedPlaces(instance, policyKind, ref)];
      return places
        .filter(({ namespace }) => from !== 'Selector' || matchesSelector(namespaces, labelsOf(instance, namespace)))
        .map((place) => ({ ref, selector, ...place }));
    });
}

/** Envoy Gateway selects objects of another namespace only if a ReferenceGrant there allows it. */
function grantedPlaces(
  { item, renderSubject, resources }: PolicyInstance,
  policyKind: string,
  { kind }: TargetSelector,
): Pick<Target, 'namespace' | 'name'>[] {
  const group = String(item.apiVersion).split('/')[0];
  return listOf(resources.referencegrants?.list()).flatMap(({ metadata, spec }) => {
    const isGranted = listOf(spec?.from).some(
      (from) => from?.kind === policyKind && from.group === group && from.namespace === renderSubject.namespace,
    );
    const granted = listOf(spec?.to).filter((to) => isGranted && to?.group === GATEWAY_GROUP && to.kind === kind);
    return granted.map((to) => ({ namespace: metadata.namespace ?? '', name: isName(to?.name) ? to.name : '*' }));
  });
}

function labelsOf({ resources }: PolicyInstance, namespace: string): Record<string, unknown> {
  return { ...resources.namespaces?.find('', namespace)?.metadata.labels, 'kubernetes.io/metadata.name': namespace };
}

/** Istio accepts this target only in its root namespace, whose name is unknown here. A tenant must not close every Gateway. */
function warnAboutClass(instance: PolicyInstance, name: string): void {
  const { resources, extraContext } = instance;
  const controller = resources.gatewayclasses?.find('', name)?.spec?.controllerName;
  if (controller === undefined || controller !== extraContext.controller) return;
  const message = `the Gateways of GatewayClass ${name} in other namespaces are served without this policy`;
  warn(instance, 'AccessRuleIgnored', `${message}; restrict access to their routes in another way`);
}
