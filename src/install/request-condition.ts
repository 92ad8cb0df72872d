import { groupOf } from '../cluster/client/api-group.js';
import type { WatchedResource } from '../config/render-config.js';

/** The fields of an admission request that conditions read. */
export interface MatchedRequest {
  readonly group: string;
  readonly resource: string;
  readonly namespace: string;
  readonly operation: string;
  readonly object: unknown;
  readonly oldObject: unknown;
}

/** A condition on a request in two forms: CEL for the API server, and a function for a replica that cannot judge. */
export interface RequestCondition {
  /** Built on demand, because every review needs `test`, and the text lists the names of classes and parents. */
  readonly cel: () => string;
  readonly test: (request: MatchedRequest) => boolean;
}

export function isResource(type: Pick<WatchedResource, 'apiVersion' | 'resource'>): RequestCondition {
  return {
    cel: () => `(request.resource.group == '${groupOf(type)}' && request.resource.resource == '${type.resource}')`,
    test: ({ group, resource }) => group === groupOf(type) && resource === type.resource,
  };
}

export function isOperation(name: string): RequestCondition {
  return { cel: () => `request.operation == '${name}'`, test: ({ operation }) => operation === name };
}

export function not({ cel, test }: RequestCondition): RequestCondition {
  return { cel: () => `!(${cel()})`, test: (request) => !test(request) };
}

export function allOf(...conditions: readonly RequestCondition[]): RequestCondition {
  return {
    cel: () => `(${conditions.map(({ cel }) => cel()).join(' && ')})`,
    test: (request) => conditions.every(({ test }) => test(request)),
  };
}

export function anyOf(...conditions: readonly RequestCondition[]): RequestCondition {
  return {
    cel: () => `(${conditions.map(({ cel }) => cel()).join(' || ')})`,
    test: (request) => conditions.some(({ test }) => test(request)),
  };
}
