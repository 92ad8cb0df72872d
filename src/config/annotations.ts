/** On the ConfigMap of an install: the image that its configuration is written for. */
export const IMAGE_ANNOTATION = 'rendergate.dev/image';

/** On a RenderConfig or that ConfigMap: its review does not run the checker. */
export const SKIP_CHECK_ANNOTATION = 'rendergate.dev/skip-check';

/** On a RenderConfig or that ConfigMap: the digest of a configuration that may come into use although objects lose routes. */
export const ACCEPT_LOSS_ANNOTATION = 'rendergate.dev/accept-loss';
