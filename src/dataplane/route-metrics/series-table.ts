import { routeParts } from '../../config/shipped-contract.js';

export type Labels = Readonly<Record<string, string>>;

/** The numbers of the series that have the same labels. */
export interface Row {
  readonly labels: Labels;
  readonly numbers: number[];
}

/** Stands for the objects past a limit. No object can have this name. */
export const OTHER = '(other)';

/** Gives the labels of a new row: its own, or those that it shares with the rest of its namespace. */
export type Labeller = (parts: readonly string[], fits: boolean) => Labels;

interface Namespace {
  ownRows: number;
  /** The rows that sum what did not fit, by their labels. */
  readonly sharedRows: Map<string, Row>;
  readonly sharingRoutes: Set<string>;
}

/**
 * A limited number of rows, each of which belongs to a route: NAMESPACE/KIND/NAME/SERVICE NAMESPACE/SERVICE.
 * A namespace can hold only as many rows as remain free, so it cannot use up the room of the others.
 *
 * The Prometheus client hashes the labels of each observation, which is too slow for one observation per request.
 */
export class SeriesTable {
  /** By route, and by what tells its rows apart. */
  readonly #rows = new Map<string, Map<string, Row>>();
  readonly #namespaces = new Map<string, Namespace>();
  #free: number;

  /** @param width The count of numbers in a row. */
  constructor(
    private readonly width: number,
    limit: number,
  ) {
    this.#free = limit;
  }

  rowOf(route: string, detail: string, labelsOf: Labeller): Row {
    return this.#rows.get(route)?.get(detail) ?? this.#add(copyOf(route), detail, labelsOf);
  }

  *rows(): Generator<Row> {
    for (const rows of this.#rows.values()) yield* rows.values();
    for (const { sharedRows } of this.#namespaces.values()) yield* sharedRows.values();
  }

  /** Deletes the rows of all other routes. */
  retain(routes: ReadonlySet<string>): void {
    for (const [route, rows] of this.#rows) {
      if (routes.has(route)) continue;
      this.#rows.delete(route);
      this.#namespaceOf(route).ownRows -= rows.size;
      this.#free += rows.size;
    }
    for (const [name, { ownRows, sharedRows, sharingRoutes }] of this.#namespaces) {
      for (const route of sharingRoutes) {
        if (!routes.has(route)) sharingRoutes.delete(route);
      }
      if (sharingRoutes.size > 0) continue;
      sharedRows.clear();
      if (ownRows === 0) this.#namespaces.delete(name);
    }
  }

  #add(route: string, detail: string, labelsOf: Labeller): Row {
    const namespace = this.#namespaceOf(route);
    const fits = namespace.ownRows < this.#free;
    const labels = labelsOf(routeParts(route), fits);
    if (!fits) {
      const key = Object.values(labels).join(' ');
      const row = namespace.sharedRows.getOrInsertComputed(key, () => this.#newRow(labels));
      namespace.sharingRoutes.add(route);
      return row;
    }
    namespace.ownRows++;
    this.#free--;
    const row = this.#newRow(labels);
    this.#rows.getOrInsert(route, new Map()).set(copyOf(detail), row);
    return row;
  }

  #newRow(labels: Labels): Row {
    return { labels: structuredClone(labels), numbers: new Array<number>(this.width).fill(0) };
  }

  #namespaceOf(route: string): Namespace {
    const [name = ''] = routeParts(route);
    return this.#namespaces.getOrInsertComputed(name, () => ({
      ownRows: 0,
      sharedRows: new Map(),
      sharingRoutes: new Set(),
    }));
  }
}

/** A part of a longer text would keep all of that in memory. */
function copyOf(text: string): string {
  return Buffer.from(text).toString();
}
