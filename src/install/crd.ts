import { specSchema } from '../config/schema/crd-schema.js';
import { API_VERSION, KIND } from '../config/schema/schema.js';
import { type Manifest, metadata } from './manifest.js';

const [GROUP = '', VERSION = ''] = API_VERSION.split('/');
const PLURAL = 'renderconfigs';

/** The CustomResourceDefinition of RenderConfig. Files are parsed with the same schema. */
export function renderConfigDefinition(): Manifest {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: metadata(`${PLURAL}.${GROUP}`),
    spec: {
      group: GROUP,
      scope: 'Namespaced',
      names: { kind: KIND, listKind: `${KIND}List`, plural: PLURAL, singular: 'renderconfig' },
      versions: [
        {
          name: VERSION,
          served: true,
          storage: true,
          subresources: { status: {} },
          additionalPrinterColumns: COLUMNS,
          schema: {
            openAPIV3Schema: {
              description: 'Which resources are watched, and which templates turn them into which files.',
              type: 'object',
              required: ['spec'],
              properties: {
                apiVersion: { type: 'string' },
                kind: { type: 'string' },
                metadata: { type: 'object' },
                spec: specSchema(),
                status: STATUS,
              },
            },
          },
        },
      ],
    },
  };
}

const COLUMNS = [
  {
    name: 'Accepted',
    type: 'string',
    jsonPath: statusOf('Accepted'),
    description: 'The fields, templates and modules are valid',
  },
  { name: 'Programmed', type: 'string', jsonPath: statusOf('Programmed'), description: 'It is in use' },
  { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' },
  { name: 'Message', type: 'string', jsonPath: '.status.message', description: 'Summary of the status' },
];

function statusOf(condition: string): string {
  return `.status.conditions[?(@.type=="${condition}")].status`;
}

const CONDITION = {
  type: 'object',
  required: ['type', 'status', 'lastTransitionTime', 'reason', 'message'],
  properties: {
    type: { type: 'string', maxLength: 316 },
    status: { type: 'string', enum: ['True', 'False', 'Unknown'] },
    observedGeneration: { type: 'integer', format: 'int64', minimum: 0 },
    lastTransitionTime: { type: 'string', format: 'date-time' },
    reason: { type: 'string', minLength: 1, maxLength: 1024 },
    message: { type: 'string', maxLength: 32768 },
  },
};

/** Written by the leader. */
const STATUS = {
  type: 'object',
  properties: {
    observedGeneration: { type: 'integer', format: 'int64' },
    message: { type: 'string', description: 'The first line of the condition that matters most.' },
    conditions: {
      type: 'array',
      items: CONDITION,
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['type'],
    },
  },
};
