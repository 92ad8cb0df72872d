import type { Family } from '../cluster/webhook/owner-index.js';
import { isOwned, type OwnedResource } from '../cluster/webhook/owner-references.js';
import type { ReviewScope } from '../cluster/webhook/webhook-registration.js';
import { appliedResources } from '../config/resources/controller-resources.js';
import { isSameKind } from '../config/resources/ownership.js';
import type { RenderConfig, TemplateSource } from '../config/render-config.js';
import { controllersOf } from '../config/shipped-contract.js';
import { webhookMatches } from '../install/webhook-rules.js';
import { parsePath } from '../store/json-path.js';
import { storesRead } from '../template/store-reads.js';

/** What a configuration needs the API server to send for review. */
export function reviewScope(config: RenderConfig): ReviewScope {
  const resources = config.watchedResources.filter(({ review }) => review);
  return {
    resources,
    families: familiesOf(config),
    applied: appliedResources(config),
    matches: (namespace, owners) => webhookMatches(resources, namespace, owners),
  };
}

/** The resources with `ownership`, grouped by the classes that they lead to. */
export function familiesOf(config: RenderConfig): Family[] {
  const { controller } = config.extraContext;
  if (typeof controller !== 'string') return [];
  const owned = config.watchedResources.filter(isOwned);
  return owned
    .filter(({ ownership }) => ownership.by === 'controller')
    .map((classes) => {
      const members = owned.filter(({ ownership }) => ownership.family === classes.alias);
      const controllers = controllersOf(classes.kind, config.extraContext);
      return { controllers, classes, members, canBypass: members.every((member) => followsOwnership(member, config)) };
    });
}

/**
 * Templates decide which objects are served, and a custom one may ignore `ownership`. An inherited declaration therefore
 * holds only while no custom code can see the objects.
 */
function followsOwnership(watched: OwnedResource, config: RenderConfig): boolean {
  const { by, isDeclared } = watched.ownership;
  if (by === 'shared') return true;
  if (hidesOwner(watched) || !reviewsNewClasses(watched)) return false;
  const aliases = config.watchedResources.filter((other) => isSameKind(other, watched)).map(({ alias }) => alias);
  return isDeclared === true || (aliases.length === 1 && !customCodeSees(watched.alias, config));
}

/** Whether the stores lack a field that names the owner. */
function hidesOwner({ ownership, ignoreFields, store }: OwnedResource): boolean {
  const paths = ownership.paths.map(parsePath);
  const overlaps = (ignored: string): boolean =>
    paths.some((path) => parsePath(ignored).every((step, at) => at >= path.length || step === path[at]));
  return store === 'onDemand' || ignoreFields.some(overlaps);
}

/** Objects of an unknown class fail open. That is safe because an outage blocks the creation of a class of ours. */
function reviewsNewClasses({ ownership, review, labelSelector, fieldSelector }: OwnedResource): boolean {
  if (ownership.by !== 'controller' || ownership.failOpen) return true;
  return review && labelSelector === undefined && fieldSelector === undefined;
}

/** Added modules do not count: shipped code does not import them, and they see only what a custom template passes. */
function customCodeSees(alias: string, { modules = [], components, snippets, outputs }: RenderConfig): boolean {
  const isCustom = ({ inherited, text }: TemplateSource): boolean => inherited !== true && text !== '';
  const mayRead = (template: TemplateSource): boolean => {
    const read = storesRead(template);
    return read === 'any' || read.includes(alias);
  };
  const templates = [...components, ...snippets, ...outputs.map(({ content }) => content)].flatMap((part) =>
    'template' in part ? [part.template] : [],
  );
  return (
    modules.some(({ source, replaces }) => replaces !== undefined && replaces.text.trim() !== source.text.trim()) ||
    components.some(
      ({ sources, bindings, template }) =>
        (bindings !== undefined && bindings.inherited !== true) ||
        ((bindings !== undefined || sources.includes(alias)) && template.inherited !== true),
    ) ||
    templates.filter(isCustom).some(mayRead)
  );
}
