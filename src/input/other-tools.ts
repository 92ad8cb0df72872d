// Recognizes the input of tools that the reader does not run. Any of it may produce routes.
import { basename } from 'node:path';
import { groupOf } from '../cluster/client/api-group.js';
import { kindAffectsTraffic } from './build/build.js';
import { isFollowed } from './build/deploy.js';
import type { InputObject } from './input-object.js';

const PROGRAM = /\.(?:jsonnet|libsonnet|cue|k|pkl|dhall|gotmpl)$/;
/** These also describe much else, so their text has to mention a route or a chart. */
const TEMPLATE = /\.(?:tf|nix|j2|jinja2?|tmpl|tpl|template)$/;
const ROUTE_TEXT = /\bkind\W+(?:Ingress|Gateway|\w*Route)\b|kubernetes_ingress|helm_release/;
const ROUTE_VALUES = /^ *(?:ingress|(?:http)?route|gateway)(?:es|s)?:/im;
const ROUTE_FIELD =
  /"\w*(?:ingress|route|gateway)\w*":|"(?:helm)?chart\w*":|kind\W+(?:Ingress|Gateway|\w*Route|HelmRelease)\b/i;

/** Whether a file with this name can be a program or template that generates manifests. */
export function isGeneratorName(name: string): boolean {
  return PROGRAM.test(name) || TEMPLATE.test(name);
}

export function mayGenerateRoutes(file: string, text: string): boolean {
  return PROGRAM.test(file) || ROUTE_TEXT.test(text);
}

/** For a YAML or JSON file that is not a manifest. */
export function resemblesValues(file: string, text: string): boolean {
  return /values|helmfile/.test(basename(file)) || ROUTE_VALUES.test(text);
}

/** Whether the object is a custom resource from which an operator may create routes, or install a chart. */
export function mayCreateRoutes(object: InputObject): boolean {
  const isBuiltIn = /^[^.]*$|\.k8s\.io$|^source\.toolkit\.fluxcd\.io$/.test(groupOf(object));
  if (isBuiltIn || isFollowed(object) || !kindAffectsTraffic(object.kind)) return false;
  return ROUTE_FIELD.test(JSON.stringify((JSON.parse(object.text) as { spec?: unknown }).spec ?? null));
}
