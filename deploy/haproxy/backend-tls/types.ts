import type { Rank } from '../common/claims.js';
import type { Instance } from '../common/instance.js';
import type { ObjectWith } from '../common/kubernetes.js';
import type { FileSource } from '../tls/secret-files.js';

export type BackendTlsPolicy = ObjectWith<{
  spec: {
    targetRefs: { group: string; kind: string; name: string; sectionName: string }[];
    validation: {
      caCertificateRefs: { group: string; kind: string; name: string }[];
      wellKnownCACertificates: string;
      hostname: string;
      subjectAltNames: { type: string; hostname: string; uri: string }[];
    };
    options: Record<string, string>;
  };
}>;

export type PolicyInstance = Instance<BackendTlsPolicy>;

/** How to verify a server. `name` is sent as SNI, and the certificate must be valid for it. */
export type BackendTls = { caFile: string; name: string };

/** A Service in the policy's namespace, or the port with the name `section`. */
export interface PolicyTarget {
  field: string;
  service: string;
  section?: string;
}

/** Stands for a Gateway's client certificate in the names of backends and files. */
export type ClientIdentity = string;

/** Part of the group `gateways`, which every route reads. */
export interface BackendTlsCells {
  /** The claims of policies, by `targetKey`. An invalid policy has no `tls`. */
  'backend-tls': { rank: Rank; tls?: BackendTls };
  /** The Services that a policy targets, by "namespace/name". */
  'backend-tls-service': true;
  /** By the "namespace/name" of the Gateway. */
  'client-identity': ClientIdentity;
}

/** A Gateway ("namespace/name") with a route to this port of a Service. */
export type ServiceUser = { gateway: string; port: number };

/** The content of backend-cas/, and the objects that it comes from, by file name. */
export interface CaFileCells {
  'ca-file': string;
  'ca-file source': FileSource;
}
