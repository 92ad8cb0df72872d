import { entriesOf, ownValue } from '../../../config/schema/schema-issues.js';
import type { Mapping } from '../../../manifests/manifest.js';
import type { InputObject } from '../../input-object.js';
import { type Build, BuildError, pick, valueOf, withValue } from '../build.js';
import type { Checkout } from '../checkout.js';
import { at, listAt, mergeValues, textAt } from '../helm/values.js';
import { LOCAL_SERVER } from '../place.js';
import { gitParameters, mappingsIn } from './git-generator.js';
import { fillIn, flattened, normalized } from './template.js';

const MAX_APPLICATIONS = 5000;
/** Argo CD allows one matrix within another. */
const MAX_DEPTH = 2;
const SECRET_LABEL = { 'argocd.argoproj.io/secret-type': 'cluster' };

/** The Applications of an ApplicationSet. Throws BuildError. */
export function generateApplications(set: InputObject, checkout: Checkout): Build {
  const spec = at(valueOf(set), 'spec');
  const isGo = at(spec, 'goTemplate') === true;
  const generators = new Generators(checkout, isGo);
  try {
    if (at(spec, 'templatePatch') !== undefined) throw new BuildError('spec.templatePatch is not supported');
    const objects = listAt(spec, 'generators').flatMap((generator) => {
      const merged = mergeValues(at(spec, 'template'), withoutEmpty(at(typeOf(generator)[1], 'template')));
      const template = { ...pick(merged, ['metadata', 'spec']), apiVersion: set.apiVersion, kind: 'Application' };
      return generators.run(generator).map((parameters) => withValue(set, fillIn(template, parameters, isGo)));
    });
    generators.assertFound();
    return { objects, problems: [], valuesFiles: [...generators.files] };
  } catch (error) {
    throw error instanceof BuildError ? new BuildError(error.message, spec) : error;
  }
}

/** The template of a generator must have the required fields, and leaves them empty to keep those of the set. */
function withoutEmpty(value: unknown): unknown {
  if (entriesOf(value).length === 0) return value;
  const entries = entriesOf(value).filter(([, one]) => one !== '' && one !== null);
  return Object.fromEntries(entries.map(([key, one]) => [key, withoutEmpty(one)]));
}

function typeOf(generator: unknown): readonly [type: string, settings: unknown] {
  const [first, ...others] = entriesOf(generator).filter(([key]) => key !== 'selector');
  if (first === undefined || others.length > 0) throw new BuildError('an entry of generators must have one generator');
  return first;
}

class Generators {
  readonly files = new Set<string>();
  /** Whether a source has given any parameters, by the problem if it has not. */
  readonly #found = new Map<string, boolean>();
  #count = 0;

  constructor(
    private readonly checkout: Checkout,
    private readonly isGo: boolean,
  ) {}

  /** @param outer The parameters of the generators before it in a matrix. */
  run(generator: unknown, outer?: Mapping, depth = 0): readonly Mapping[] {
    const [type, written] = typeOf(generator);
    const fill = (value: unknown): unknown => (outer === undefined ? value : fillIn(value, outer, this.isGo));
    const settings = (): unknown => fill(mergeValues(written, { values: null }));
    const all = type === 'matrix' ? this.#matrix(written, outer, depth) : this.#parametersOf(type, settings());
    this.#count += all.length;
    if (this.#count > MAX_APPLICATIONS * 4 || all.length > MAX_APPLICATIONS)
      throw new BuildError('it generates too many Applications');
    const selector = fill(at(generator, 'selector'));
    return all
      .map((parameters) => this.#withValues(parameters, at(written, 'values'), outer))
      .filter((parameters) => selects(selector, flattened(parameters)));
  }

  /** An empty result more likely means another repository or a missing label than that nothing is deployed. */
  assertFound(): void {
    for (const [problem, isFound] of this.#found) if (!isFound) throw new BuildError(problem);
  }

  #expect(parameters: readonly Mapping[], problem: string): readonly Mapping[] {
    this.#found.set(problem, parameters.length > 0 || this.#found.get(problem) === true);
    return parameters;
  }

  #parametersOf(type: string, settings: unknown): readonly Mapping[] {
    if (type === 'list') return this.#list(settings).map((one) => this.#shaped(one));
    if (type === 'clusters') return this.#clusters(settings).map((one) => this.#shaped(one));
    if (type !== 'git') throw new BuildError(`the ${type} generator is not supported`);
    const { parameters, files } = gitParameters(settings, this.checkout, this.isGo);
    for (const file of files) this.files.add(file);
    const url = textAt(settings, 'repoURL').replace(/(?<=\/\/).*@|\?.*/g, '');
    return this.#expect(
      parameters,
      `the git generator for ${url || 'its repository'} matches nothing in this checkout`,
    );
  }

  #list(settings: unknown): readonly unknown[] {
    const text = textAt(settings, 'elementsYaml');
    return [...listAt(settings, 'elements'), ...(text === '' ? [] : mappingsIn(text, 'elementsYaml'))];
  }

  #clusters(settings: unknown): readonly Mapping[] {
    if (at(settings, 'flatList') === true) throw new BuildError('flatList is not supported');
    const parameters = (this.checkout.environment.clusters ?? [])
      .map(({ name, server, labels, annotations = {} }) => {
        // The local cluster has labels only if it was given a Secret.
        const hasSecret = server !== LOCAL_SERVER || labels !== undefined;
        const metadata = { labels: { ...labels, ...(hasSecret && SECRET_LABEL) }, annotations };
        return { name, nameNormalized: normalized(name), server, project: '', metadata };
      })
      .filter(({ metadata }) => selects(at(settings, 'selector'), metadata.labels));
    return this.#expect(
      parameters,
      'its clusters generator selects no known cluster; list them in .rendergate-diff.yaml',
    );
  }

  #matrix(settings: unknown, outer: Mapping | undefined, depth: number): readonly Mapping[] {
    const children = listAt(settings, 'generators');
    if (children.length !== 2 || depth >= MAX_DEPTH)
      throw new BuildError('a matrix must have two generators, and can be nested only once');
    return this.run(children[0], outer, depth + 1).flatMap((first) =>
      this.run(children[1], mergeValues(first, outer), depth + 1).map((second) => {
        const differs = ([key, value]: [string, unknown]): boolean => (ownValue(second, key) ?? value) !== value;
        if (!this.isGo && Object.entries(first).some(differs))
          throw new BuildError('the generators of a matrix give one parameter different values');
        return mergeValues(second, first);
      }),
    );
  }

  #withValues(parameters: Mapping, written: unknown, outer: Mapping | undefined): Mapping {
    if (entriesOf(written).length === 0) return parameters;
    const values = fillIn(written, mergeValues(parameters, outer), this.isGo);
    return { ...parameters, ...this.#shaped({ values }) };
  }

  #shaped(parameters: unknown): Mapping {
    return this.isGo ? mergeValues(parameters) : flattened(parameters);
  }
}

function selects(selector: unknown, labels: Readonly<Record<string, string>>): boolean {
  const meets = (requirement: unknown): boolean => {
    const value = ownValue(labels, textAt(requirement, 'key'));
    const isIn = listAt(requirement, 'values').some((one) => String(one) === value);
    const results = { In: isIn, NotIn: !isIn, Exists: value !== undefined, DoesNotExist: value === undefined };
    const result = ownValue(results, textAt(requirement, 'operator'));
    if (result === undefined) throw new BuildError('a selector has an unknown operator');
    return result === true;
  };
  return (
    entriesOf(at(selector, 'matchLabels')).every(([key, value]) => ownValue(labels, key) === String(value)) &&
    listAt(selector, 'matchExpressions').every(meets)
  );
}
