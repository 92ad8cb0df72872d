// What the suites `shape-*` measure. Listing them loads no product code.
export const SHAPE_NAMES = [
  ...['hosts', 'namespace', 'paths', 'rewrites', 'annotated', 'service', 'list'],
  ...['routes', 'route-paths', 'previews'],
] as const;

export type ShapeName = (typeof SHAPE_NAMES)[number];

export const SERVER_FIGURES = ['create', 'delete', 'endpoint', 'renewal', 'haproxy-memory'] as const;
export const COMMANDS = ['render', 'review', 'explain', 'routes', 'diff', 'migrate'] as const;

export type Figure = (typeof SERVER_FIGURES)[number] | (typeof COMMANDS)[number];

/** `migrate` reads only Ingresses. */
export function figuresOf(shape: ShapeName): readonly Figure[] {
  const hasRoutes = shape.startsWith('route') || shape === 'previews';
  return [...SERVER_FIGURES, ...COMMANDS.filter((command) => command !== 'migrate' || !hasRoutes)];
}

export function rowName(shape: ShapeName, figure: Figure): string {
  return `shape-${shape}-${figure}`;
}
