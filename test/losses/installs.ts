// The chart's values of a history, and the plan for a change of them.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { OfflineCluster } from '../../src/manifests/offline-cluster.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { fromInstall, type GivenConfiguration } from '../../src/tools/diff/plan/configurations.js';
import { planReport } from '../../src/tools/diff/plan/plan.js';
import { applyEdit, isRoutingObject, routingEditsBetween } from '../../src/tools/diff/plan/routing-objects.js';
import type { FullReport } from '../../src/tools/diff/report.js';
import { Engine } from '../../src/tools/offline/engine.js';
import { SHIPPED_CONFIG } from '../../src/util/package-root.js';
import { LOOPBACK_NAMESERVER } from '../cases/config-copy.js';
import { stored } from '../controller/cluster.js';
import type { Random } from '../fuzz/random.js';

import { makeScratch } from '../support/scratch.js';
import { PASSED, ScriptedChecker } from '../support/scripted-checker.js';
import { PROXY_SETTINGS } from '../traffic/proxy.js';
import { INSTALL } from './world.js';

/** The first is the most frequent. */
const CHOICES = {
  isShared: [true, true, true, true, false],
  certificate: [undefined, undefined, 'wild', 'wild', 'other'],
  defaultCertificate: [undefined, undefined, undefined, 'wild', 'other'],
  className: [INSTALL, INSTALL, INSTALL, INSTALL, INSTALL, 'renamed', undefined],
  hasGatewayClass: [true, true, true, true, true, true, false],
  grant: [undefined, undefined, undefined, '*', 'a.shop.test'],
} as const;

export type Choice = { readonly [Name in keyof typeof CHOICES]: (typeof CHOICES)[Name][number] };

const NAMES = Object.keys(CHOICES) as (keyof Choice)[];
/** The values that an install mostly starts with: it serves Ingresses and routes. */
const WORKING = { className: INSTALL, hasGatewayClass: true } as const;

export function randomChoice(random: Random): Choice {
  const choice = Object.fromEntries(NAMES.map((name) => [name, random.pick<unknown>(CHOICES[name])])) as Choice;
  // Each configuration needs a render thread of its own.
  return { ...choice, ...WORKING, grant: undefined };
}

export function changedChoice(random: Random, choice: Choice): Choice {
  const name = random.pick(NAMES);
  const others = [...new Set<unknown>(CHOICES[name])].filter((value) => value !== choice[name]);
  return { ...choice, [name]: random.pick(others) };
}

function valuesOf(choice: Choice): object {
  const { isShared, certificate, defaultCertificate, className, hasGatewayClass, grant } = choice;
  // Without a grant, the namespaces take requests from each other.
  const hostOwnership = grant ? { mode: 'grants', grants: { [grant]: ['shop'] } } : { mode: 'none' };
  return {
    ingressClass: { create: className !== undefined, name: className },
    gatewayClass: { create: hasGatewayClass },
    sharedGateway: { create: isShared, listenerSets: true, certificateRefs: certificate && [{ name: certificate }] },
    extraContext: {
      ...PROXY_SETTINGS,
      hostOwnership,
      nameservers: [LOOPBACK_NAMESERVER],
      defaultCertificate: defaultCertificate && `${INSTALL}/${defaultCertificate}`,
    },
  };
}

/** Keeps an engine for each configuration. */
export class Installs {
  readonly #scratch = makeScratch('rg-losses-');
  readonly #given = new Map<string, GivenConfiguration>();
  readonly #engines = new Map<string, Engine>();

  /** The engine has these objects and the chart's, and no others. */
  async engineWith(choice: Choice, objects: readonly ObjectChange[]): Promise<Engine> {
    const engine = await this.#engineOf(this.#givenOf(choice));
    await engine.store(engine.cluster.objects().map((object) => ({ ...object, text: undefined })));
    await engine.store([...objects, ...this.#objectsOf(choice)]);
    return engine;
  }

  /** The objects of an engine that are not the chart's. */
  tenantsOf({ cluster }: Engine): readonly ObjectChange[] {
    return cluster.objects().filter(({ alias, name }) => !alias.endsWith('classes') && name !== INSTALL);
  }

  /** Runs the plan as `rendergate diff --values` does once it has read its inputs. */
  plan(before: Choice, after: Choice, objects: readonly ObjectChange[]): Promise<FullReport> {
    const sideOf = (choice: Choice): GivenConfiguration & { cluster: OfflineCluster } => {
      const cluster = new OfflineCluster();
      cluster.apply([...objects, ...this.#objectsOf(before)]);
      return { ...this.#givenOf(choice), cluster };
    };
    const old = sideOf(before);
    const next = sideOf(after);
    const edits = routingEditsBetween(old.installed ?? [], next.installed ?? []).map((edit) => ({
      ...edit,
      applied: applyEdit(next, edit.before, edit.after),
    }));
    const live = { quarantine: undefined, acceptedDigest: undefined };
    return planReport({ old, next, live, edits, gaps: new Set(), notes: [], assumed: [] }, { failOn: [] });
  }

  async close(): Promise<void> {
    await Promise.all([...this.#engines.values()].map((engine) => engine.close()));
    this.#scratch.remove();
  }

  #objectsOf(choice: Choice): readonly ObjectChange[] {
    return (this.#givenOf(choice).installed ?? []).filter(isRoutingObject).map(stored);
  }

  #givenOf(choice: Choice): GivenConfiguration {
    const text = JSON.stringify(valuesOf(choice));
    const known = this.#given.get(text);
    if (known !== undefined) return known;
    const file = join(this.#scratch.path, 'values.json');
    writeFileSync(file, text);
    const given = fromInstall({ namespace: INSTALL, config: SHIPPED_CONFIG, values: [file], fullname: undefined });
    this.#given.set(text, given);
    return given;
  }

  async #engineOf({ config }: GivenConfiguration): Promise<Engine> {
    const key = JSON.stringify(config.extraContext);
    const known = this.#engines.get(key);
    if (known !== undefined) return known;
    // HAProxy is started on every render, so a check would add nothing.
    const engine = new Engine({ config, cluster: new OfflineCluster(), checker: new ScriptedChecker(() => PASSED) });
    this.#engines.set(key, engine);
    await engine.start();
    return engine;
  }
}
