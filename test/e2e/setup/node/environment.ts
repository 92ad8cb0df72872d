import { availableParallelism } from 'node:os';
import { quantityToScalar } from '@kubernetes/client-node/dist/util.js';
import type { V1Container, V1EnvVarSource, V1Pod } from '@kubernetes/client-node';
import { API_SERVICE_IP } from './network.js';

export type Environment = Readonly<Record<string, string>>;

/** For a missing limit, the kubelet gives what the node can allocate. */
const UNSET_RESOURCES: Environment = { 'requests.cpu': '0', 'limits.cpu': String(availableParallelism()) };

export function unsupported(what: unknown): never {
  throw new Error(`the test node does not support ${JSON.stringify(what)}`);
}

/** The variables that the kubelet adds to those of the image. */
export function environmentOf(pod: V1Pod, container: V1Container): Environment {
  if (container.envFrom !== undefined) unsupported('envFrom');
  const env: Record<string, string> = { KUBERNETES_SERVICE_HOST: API_SERVICE_IP, KUBERNETES_SERVICE_PORT: '443' };
  for (const { name, value = '', valueFrom } of container.env ?? [])
    env[name] = valueFrom === undefined ? expand(value, env) : downwardValue(pod, valueFrom, container.name);
  return env;
}

/** Replaces `$(NAME)` and `$$` as Kubernetes does in commands, arguments and variables. */
export function expand(text: string, env: Environment): string {
  return text.replace(/\$\$|\$\(([^)]*)\)/g, (match, name?: string) =>
    name === undefined ? '$' : (env[name] ?? match),
  );
}

export function downwardValue(pod: V1Pod, source: V1EnvVarSource, ownContainer?: string): string {
  if (source.resourceFieldRef !== undefined) {
    const { containerName = ownContainer, resource, divisor = '1' } = source.resourceFieldRef;
    const resources = pod.spec?.containers.find(({ name }) => name === containerName)?.resources;
    const quantity = textAt(resources, resource) ?? UNSET_RESOURCES[resource] ?? unsupported(source);
    return String(Math.ceil(Number(quantityToScalar(quantity)) / (Number(quantityToScalar(divisor)) || 1)));
  }
  return textAt(pod, source.fieldRef?.fieldPath ?? '') ?? unsupported(source);
}

function textAt(object: unknown, path: string): string | undefined {
  const value = path.split('.').reduce((parent, key) => (parent as Record<string, unknown> | undefined)?.[key], object);
  return typeof value === 'string' ? value : undefined;
}
