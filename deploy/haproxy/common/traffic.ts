import type { Traffic, TrafficFault } from 'rendergate';

/** The entry point of all Ingresses. */
export const INGRESS_ENTRY_POINT = 'Ingress';

/** Each port of a Gateway is an entry point. */
export function gatewayEntryPoint(namespace: string, name: string, port: number): string {
  return `Gateway ${namespace}/${name} port ${port}`;
}

/** @param message A cause, a semicolon and a fix. It may start with the field. */
export function declareFault(traffic: Traffic, message: string, fault: Omit<TrafficFault, 'cause' | 'fix'>): void {
  const text = message.startsWith(fault.field) ? message.slice(fault.field.length).replace(/^:? /, '') : message;
  const end = text.lastIndexOf('; ');
  traffic.fault(
    end === -1 ? { ...fault, cause: text } : { ...fault, cause: text.slice(0, end), fix: text.slice(end + 2) },
  );
}
