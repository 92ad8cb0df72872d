import type { Traffic, TrafficFault } from 'rendergate';
import type { ExtraContext } from './settings.js';

/** Each address of Ingresses is an entry point. */
export function ingressEntryPoint({ extraClass }: ExtraContext): string {
  return extraClass === undefined ? 'Ingress' : `IngressClass ${extraClass}`;
}

/** Each port of a Gateway is an entry point. */
export function gatewayEntryPoint(namespace: string, name: string, port: number): string {
  return `Gateway ${namespace}/${name} port ${port}`;
}

/** @param message A cause, a semicolon and a fix. It may start with the field. */
export function declareFault(traffic: Traffic, message: string, fault: Omit<TrafficFault, 'cause' | 'fix'>): void {
  const text = message.startsWith(fault.field) ? message.slice(fault.field.length).replace(/^:? /, '') : message;
  traffic.fault({ ...fault, ...causeAndFix(text) });
}

/** @param message A cause, and optionally a semicolon and a fix. */
export function causeAndFix(message: string): Pick<TrafficFault, 'cause' | 'fix'> {
  const end = message.lastIndexOf('; ');
  return end === -1 ? { cause: message } : { cause: message.slice(0, end), fix: message.slice(end + 2) };
}
