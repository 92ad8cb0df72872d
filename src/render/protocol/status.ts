/**
 * What a component wants to stand in the `status` of its object, by how things stand with it: its render was accepted; it
 * is in use; it is in quarantine or was refused with everything else; HAProxy did not take it.
 */
export const STATUS_VARIANTS = ['rendered', 'deployed', 'renderFailed', 'deployFailed'] as const;

export type StatusVariant = (typeof STATUS_VARIANTS)[number];

/** `rendered` stands in for `deployed`; else a variant that is left out changes nothing: what was written before stays. */
export type StatusPatch = { readonly [variant in StatusVariant]?: Readonly<Record<string, unknown>> };
