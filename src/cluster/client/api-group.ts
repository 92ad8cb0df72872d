/** `networking.k8s.io` for `networking.k8s.io/v1`, and empty for the core group. */
export function groupOf({ apiVersion }: { readonly apiVersion: string }): string {
  return apiVersion.includes('/') ? (apiVersion.split('/')[0] ?? '') : '';
}

export function versionOf({ apiVersion }: { readonly apiVersion: string }): string {
  return apiVersion.split('/').at(-1) ?? apiVersion;
}
