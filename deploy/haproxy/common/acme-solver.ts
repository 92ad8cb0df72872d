import { listOf } from './fields.js';
import type { HttpRoute } from './gateway-api.js';
import type { Instance } from './instance.js';
import type { Ingress } from './kubernetes.js';
import { isChallengePath } from './url-paths.js';

/** An object that cert-manager creates for an HTTP-01 challenge. The certificate authority cannot sign in. */
export function isAcmeSolver({ item, renderSubject }: Instance): boolean {
  const { spec } = item as Ingress;
  const paths =
    renderSubject.alias === 'ingresses'
      ? listOf(spec?.rules).flatMap((rule) => listOf(rule?.http?.paths).map((path) => path?.path))
      : listOf((item as HttpRoute).spec?.rules).flatMap((rule) =>
          rule?.matches?.length ? rule.matches.map((match) => match?.path?.value) : ['/'],
        );
  return !spec?.defaultBackend && paths.length > 0 && paths.every((path) => isChallengePath(String(path)));
}
