import { refKey } from '../../src/render/protocol/keys.js';
import type { ObjectChange } from '../../src/render/protocol/objects.js';
import { deleted, stored } from '../controller/gateway-support.js';
import type { Random } from '../fuzz/random.js';
import { moved } from './classes.js';
import type { Fixtures } from './fixtures.js';
import { GENERATORS, type Kind, PREFER_ROUTES, randomAnnotations, randomSolver, successorRoute } from './objects.js';

interface Manifest {
  readonly kind: string;
  readonly metadata: { readonly creationTimestamp?: string; readonly labels?: object; readonly annotations?: object };
  readonly spec: Readonly<Record<string, unknown>>;
}

export interface Step {
  readonly change: ObjectChange;
  /** The change must have no impact. */
  readonly isNeutral: boolean;
}

/** An Ingress whose hosts a route names too, and whether it has left them to that route. */
interface Move {
  readonly ingress: Manifest;
  readonly hasLeft: boolean;
}

const KINDS: Readonly<Record<Kind, number>> = { ingress: 8, route: 7, gateway: 3, grant: 1 };

/** The generated objects of one history, and its random changes. */
export class Changes {
  readonly #objects = new Map<string, Manifest>();
  readonly #removed = new Set<object>();
  #created = 0;
  #moving: Move | undefined;

  constructor(
    private readonly random: Random,
    private readonly fixtures: Fixtures,
    private readonly hasSharedGateway: boolean,
    /** In a history with an internal class, it draws the address of each Ingress. */
    private readonly classes?: Random,
  ) {}

  /** Objects to start with. */
  initial(): ObjectChange[] {
    const kinds = Array.from({ length: 4 + this.random.int(9) }, () => this.random.weighted(KINDS));
    for (const kind of ['gateway', 'gateway', 'route', 'ingress', ...kinds] as const) this.#put(this.#generate(kind));
    if (this.hasSharedGateway) this.#prepareMove();
    return [...this.#objects.values()].map(stored);
  }

  next(): Step {
    const { random } = this;
    if (this.#moving !== undefined && random.chance(40)) return { change: this.#move(this.#moving), isNeutral: false };
    const existing = [...this.#objects.values()];
    const ingresses = existing.filter(({ kind }) => kind === 'Ingress');
    if (ingresses.length > 0 && this.classes?.chance(30))
      return { change: this.#put(moved(this.classes.pick(ingresses))), isNeutral: false };
    const type = random.weighted({ put: 4, edit: 6, annotate: 5, delete: 2, reference: 3, label: 1, endpoints: 1 });
    if (type === 'endpoints') return { change: stored(random.pick(this.fixtures.movedSlices)), isNeutral: true };
    if (type === 'reference') return { change: this.#toggle(), isNeutral: false };
    if (type === 'put' || existing.length === 0)
      return { change: this.#put(this.#generate(random.weighted(KINDS))), isNeutral: false };
    if (type === 'annotate' && ingresses.length > 0)
      return { change: this.#put(this.#annotated(random.pick(ingresses))), isNeutral: false };
    const object = random.pick(existing);
    if (type === 'edit') return { change: this.#put(this.#edited(object)), isNeutral: false };
    if (type === 'label') {
      const metadata = { ...object.metadata, labels: { revision: String(random.int(1000)) } };
      return { change: this.#put({ ...object, metadata }), isNeutral: true };
    }
    return { change: this.#delete(object), isNeutral: false };
  }

  #generate(kind: Kind): Manifest {
    const object = GENERATORS[kind](this.random) as Manifest;
    return kind === 'ingress' && this.classes?.chance(50) ? moved(object) : object;
  }

  /** Adds solvers, and a route that stands by for the hosts of an Ingress. */
  #prepareMove(): void {
    const { random } = this;
    const ingress = random.pick([...this.#objects.values()].filter(({ kind }) => kind === 'Ingress'));
    const rules = ingress.spec['rules'] as readonly { readonly host?: string }[];
    this.#put(successorRoute(random, [...new Set(rules.flatMap(({ host }) => host ?? []))]));
    this.#put(randomSolver(random));
    this.#put(randomSolver(random));
    this.#moving = { ingress, hasLeft: false };
  }

  /** The Ingress leaves its hosts to the route, by its deletion or by an annotation, or takes them back. */
  #move({ ingress, hasLeft }: Move): ObjectChange {
    this.#moving = { ingress, hasLeft: !hasLeft };
    if (hasLeft) return this.#put(ingress);
    if (this.random.chance(50)) return this.#delete(ingress);
    const annotations = { ...ingress.metadata.annotations, [PREFER_ROUTES]: 'true' };
    return this.#put({ ...ingress, metadata: { ...ingress.metadata, annotations } });
  }

  #delete(object: Manifest): ObjectChange {
    this.#objects.delete(refKey(stored(object)));
    return deleted(object);
  }

  #put(generated: object): ObjectChange {
    const object = generated as Manifest;
    const key = refKey(stored(object));
    const creationTimestamp =
      this.#objects.get(key)?.metadata.creationTimestamp ??
      new Date(Date.UTC(2025, 0, 1, this.#created++)).toISOString().replace('.000', '');
    const stamped = { ...object, metadata: { ...object.metadata, creationTimestamp } };
    this.#objects.set(key, stamped);
    return stored(stamped);
  }

  /** Deletes a Service or Secret, or creates it again. */
  #toggle(): ObjectChange {
    const restores = this.#removed.size > 0 && this.random.chance(50);
    const object = this.random.pick(restores ? [...this.#removed] : this.fixtures.removable);
    if (this.#removed.delete(object)) return stored(object);
    this.#removed.add(object);
    return deleted(object);
  }

  #annotated(object: Manifest): Manifest {
    const added = Object.entries(randomAnnotations(this.random, 20)).map(
      ([key, value]) => [`rendergate.dev/${key}`, value] as const,
    );
    const kept = this.random.some(Object.entries(object.metadata.annotations ?? {}), 50);
    return { ...object, metadata: { ...object.metadata, annotations: Object.fromEntries([...kept, ...added]) } };
  }

  /** Changes one part of the spec, because a broad impact could hide an omission. */
  #edited(object: Manifest): Manifest {
    const { random } = this;
    const kind = ({ Ingress: 'ingress', HTTPRoute: 'route', Gateway: 'gateway' } as const)[object.kind] ?? 'grant';
    const other = this.#generate(kind);
    return { ...object, spec: crossed(random, object.spec, other.spec) as Manifest['spec'] };
  }
}

/** Fields that are valid only together with their siblings. */
const DEPENDENT = ['protocol', 'type', 'service', 'filters'];

/** `value` with one random part taken from `other`. */
function crossed(random: Random, value: unknown, other: unknown): unknown {
  if (typeof value !== 'object' || typeof other !== 'object' || value === null || other === null) return other;
  if (Array.isArray(value) && Array.isArray(other)) {
    const at = random.int(value.length);
    if (at >= value.length || at >= other.length) return other;
    return value.map((item: unknown, index) => (index === at ? crossed(random, item, other[at]) : item));
  }
  if (DEPENDENT.some((key) => key in value || key in other)) return other;
  const own = value as Record<string, unknown>;
  const theirs = other as Record<string, unknown>;
  const differing = Object.keys(other).filter((key) => JSON.stringify(own?.[key]) !== JSON.stringify(theirs?.[key]));
  if (differing.length === 0) return value;
  const key = random.pick(differing);
  return { ...value, [key]: crossed(random, own?.[key], theirs?.[key]) };
}
