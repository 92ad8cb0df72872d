import * as z from 'zod';
import { named, port } from '../api-rules.js';
import { LABEL_VALUE, QUALIFIED_NAME } from '../names.js';
import {
  experimental,
  fields,
  group,
  hostname,
  isUnique,
  kind,
  list,
  name,
  namedList,
  namespace,
  subdomain,
  text,
} from './common-schemas.js';

export function gatewayClassSpec(): z.ZodType {
  const controllerName = name.regex(/^[-a-z\d.]+\/\S+$/, 'must be a domain and a path, such as example.com/controller');
  return fields({ controllerName }, { description: text(64, 0), parametersRef: objectReference() });
}

export function referenceGrantSpec(): z.ZodType {
  const from = list(fields({ group, kind, namespace }, {}), 16, 1);
  const to = list(fields({ group, kind }, { name }), 16, 1);
  return fields({ from, to }, {});
}

export function gatewaySpec(): z.ZodType {
  const labels = z.record(named(QUALIFIED_NAME), named(LABEL_VALUE));
  const annotations = z.record(named(QUALIFIED_NAME), text(4096, 0));
  return fields(
    { gatewayClassName: name, listeners: listeners() },
    {
      addresses: list(fields({}, { type: name, value: text(253, 0) }), 16),
      allowedListeners: fields({}, { namespaces: namespaces(['All', 'Selector', 'Same', 'None']) }),
      infrastructure: fields({}, { labels, annotations, parametersRef: fields({ group, kind, name }, {}) }),
      tls: fields({}, { backend: fields({}, { clientCertificateRef: secretReference() }), frontend: frontendTls() }),
      defaultScope: experimental,
    },
  );
}

function listeners(): z.ZodType {
  const mode = z.enum(['Terminate', 'Passthrough']);
  const options = z.record(z.string(), text(4096, 0));
  const tls = fields({}, { mode, certificateRefs: list(secretReference(), 64), options }).refine(
    (value) => value.mode === 'Passthrough' || Object.keys({ ...value.certificateRefs, ...value.options }).length > 0,
    'must set certificateRefs or options',
  );
  const kinds = list(fields({ kind }, { group }), 8);
  const allowedRoutes = fields({}, { kinds, namespaces: namespaces(['All', 'Selector', 'Same']) });
  const listener = fields({ name: subdomain, port, protocol: text(255) }, { hostname, tls, allowedRoutes })
    .refine((value) => !value.tls || !['HTTP', 'TCP', 'UDP'].includes(value.protocol), {
      path: ['tls'],
      message: 'needs the protocol HTTPS or TLS',
    })
    .refine((value) => value.protocol !== 'HTTPS' || value.tls?.mode !== 'Passthrough', {
      path: ['tls', 'mode'],
      message: 'must be Terminate for HTTPS',
    });
  return namedList(listener, 64, 1).refine(
    (items) => isUnique(items.map((one) => [one.port, one.protocol, one.hostname].join(' '))),
    'must differ in port, protocol or hostname',
  );
}

function namespaces(from: readonly string[]): z.ZodType {
  const operator = z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist']);
  const matchExpressions = z.array(fields({ key: z.string(), operator }, { values: z.array(z.string()) }));
  const selector = fields({}, { matchLabels: z.record(z.string(), z.string()), matchExpressions });
  return fields({}, { from: z.enum(from), selector });
}

function frontendTls(): z.ZodType {
  const mode = z.enum(['AllowValidOnly', 'AllowInsecureFallback']);
  const tls = fields({}, { validation: fields({ caCertificateRefs: list(objectReference(), 16, 1) }, { mode }) });
  return fields({ default: tls }, { perPort: list(fields({ port, tls }, {}), 64) });
}

function objectReference(): z.ZodType {
  return fields({ group, kind, name }, { namespace });
}

function secretReference(): z.ZodType {
  return fields({ name }, { group, kind, namespace });
}
