/**
 * A component can set its object's `status` for four cases: the render was accepted; it is deployed; the object is
 * quarantined or the whole output was refused; HAProxy did not load it.
 */
export const STATUS_VARIANTS = ['rendered', 'deployed', 'renderFailed', 'deployFailed'] as const;

export type StatusVariant = (typeof STATUS_VARIANTS)[number];

/** `deployed` defaults to `rendered`. Any other missing variant leaves the status unchanged. */
export type StatusPatch = { readonly [variant in StatusVariant]?: Readonly<Record<string, unknown>> };
