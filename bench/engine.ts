import { fileURLToPath } from 'node:url';
import { loadConfig } from '../src/config/load-config.js';
import type { RenderConfig } from '../src/config/render-config.js';
import { planRender, type RenderPlan } from '../src/render/session/plan.js';
import { ProgressBuffer } from '../src/render/protocol/progress.js';
import type { ReconcileReply } from '../src/render/protocol/messages.js';
import type { ObjectChange } from '../src/render/protocol/objects.js';
import { Renderer } from '../src/render/worker/renderer.js';
import { BodyCache } from '../src/store/body-cache.js';
import { HttpStore } from '../src/store/http-store.js';
import { createCompartment, lockdownThread } from '../src/template/compartment.js';
import { compileAll } from '../src/template/compile-all.js';
import { TemplateHost } from '../src/template/template-host.js';
import { cluster, type Manifest } from './data.js';

export type Rendered = ReconcileReply & { readonly kind: 'rendered' };

/** The configuration that is shipped, with its bounds as they are. */
export function shippedConfig(): RenderConfig {
  // This file runs from dist/bench.
  return loadConfig(fileURLToPath(new URL('../../deploy/haproxy/rendergate.yaml', import.meta.url)));
}

/** One template host in a locked-down process, as the render thread has it: both sides of every comparison run in it. */
export interface TemplateWorld {
  readonly config: RenderConfig;
  readonly plan: RenderPlan;
  readonly host: TemplateHost;
}

export function templateWorld(): TemplateWorld {
  const config = shippedConfig();
  lockdownThread();
  const host = new TemplateHost(createCompartment(), config, compileAll(config), config.render.maxInstanceBytes);
  return { config, plan: planRender(config), host };
}

export function emptyRenderer({ plan, host }: Pick<TemplateWorld, 'plan' | 'host'>): Renderer {
  return new Renderer({
    plan,
    host,
    contents: new HttpStore(),
    bodies: new BodyCache(),
    progress: new ProgressBuffer(),
    softHeapBytes: Number.MAX_SAFE_INTEGER,
  });
}

/** A renderer that has all objects of such a cluster in its stores and has rendered nothing yet. */
export function fedRenderer(world: TemplateWorld, ingresses: number): Renderer {
  const renderer = emptyRenderer(world);
  const refused = renderer.stores.apply(changesOf(cluster(ingresses)));
  if (refused.length > 0) throw new Error(`the generated data was refused: ${refused[0] ?? ''}`);
  return renderer;
}

/**
 * What a cycle of the reconcile loop asks of the render thread, but for the check: render, accept, flat text. To make its
 * time bound takes a thread, which a plain render has none of: it may be left out where only the engines are compared.
 */
export function reconcile(renderer: Renderer, isBounded = true): Rendered {
  const reply = renderer.reconcile({
    timeoutMs: isBounded ? renderer.context.plan.config.render.timeoutMs : undefined,
  });
  if (reply.kind !== 'rendered') throw new Error(`the render ended as ${reply.kind}`);
  if (reply.quarantined.length > 0) throw new Error(`quarantined: ${reply.quarantined[0]?.reason ?? ''}`);
  renderer.accept(reply.render);
  return reply;
}

const ALIASES: ReadonlyMap<string, string> = new Map([
  ['Ingress', 'ingresses'],
  ['IngressClass', 'ingressclasses'],
  ['Service', 'services'],
  ['EndpointSlice', 'endpointslices'],
]);

export function changesOf(manifests: readonly Manifest[]): ObjectChange[] {
  return manifests.map((manifest) => {
    const { namespace, name } = manifest['metadata'] as { readonly namespace?: string; readonly name: string };
    const alias = ALIASES.get(String(manifest['kind'])) ?? '';
    return { alias, namespace: namespace ?? '', name, text: JSON.stringify(manifest) };
  });
}
