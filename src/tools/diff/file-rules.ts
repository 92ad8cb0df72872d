// What a changed file means for traffic if no build has read it.
import { basename } from 'node:path';
import { kindAffectsTraffic } from '../../input/build/build.js';
import { isNonManifest, mentionedKinds } from '../../input/repository-files.js';
import { SETTINGS_FILE } from './settings.js';

export interface UnreadFile {
  readonly path: string;
  /** Of the sides that have it. */
  readonly texts: readonly string[];
  /** False if a side has it, but cannot read or decode it. */
  readonly isText: boolean;
  /** It is below the path that was asked for. */
  readonly isInPath: boolean;
  /** It belongs to something that Flux and Argo CD do not apply, in one tree or both. */
  readonly isUnreached: boolean;
  /** Something below that path which was not run, and may read the file. */
  readonly reader: string | undefined;
}

export interface FileRule {
  readonly status: 'irrelevant' | 'unseen';
  readonly applies: (file: UnreadFile) => boolean;
  readonly reason: string | ((file: UnreadFile) => string);
}

const DOCUMENTATION =
  /\.(md|mdx|rst|adoc|png|jpe?g|gif|svg|webp|ico|pdf|drawio|excalidraw)$|(^|\/)(LICEN[CS]E|NOTICE|README|CHANGELOG)[^/]*$/i;
const TOOL_SETTINGS =
  /(^|\/)(\.(vscode|idea|devcontainer|renovate)\/|\.?renovate[^/]*$|(CODE)?OWNERS$|\.(?!env|argocd|helm|source)[^/]*$)/;
const PIPELINE = /(^|\/)(\.(github|gitea|forgejo|circleci|woodpecker|taskfiles)\/|Taskfile[^/]*$)/;
const PROGRAM = /\.(jsonnet|libsonnet|cue|k|pkl|dhall|gotmpl)$|(^|\/)helmfile[^/]*(\/[^/]+)?\.ya?ml$/;
const DATA = /\.(ya?ml|json|toml|env|ini|properties|tfvars|txt|csv|tpl|tgz)$|(^|\/)\.env[^/]*$/i;
/** In a template, a script, or a program for Terraform, Pulumi or cdk8s. */
const DEPLOYS_ROUTES =
  /\bkind\W+(Ingress|Gateway|\w*Route)\b|kubernetes_ingress|helm_release|\b(v1\.|Kube)Ingress\(|\bhelm (upgrade|install)\b/;
const ROUTE_VALUES = /^ *(ingress|(http)?route|gateway)(es|s)?:/im;

/** Whether a file is the input of a tool that rendergate does not run, and that may produce routes. */
export function isProgram(path: string, texts: readonly string[]): boolean {
  if (PROGRAM.test(path)) return true;
  const isInert = isStructured(path) || DOCUMENTATION.test(path) || TOOL_SETTINGS.test(path);
  return !isInert && texts.some((text) => DEPLOYS_ROUTES.test(text));
}

export function isStructured(path: string): boolean {
  return /\.(ya?ml|json)$/i.test(path);
}

function isManifest({ path, texts }: UnreadFile): boolean {
  return isStructured(path) && texts.some((text) => mentionedKinds(text).length > 0 && !isNonManifest(text));
}

/** The first rule that applies decides. */
const RULES: readonly FileRule[] = [
  {
    status: 'irrelevant',
    reason: 'the settings of this comparison, which apply once they are merged',
    applies: ({ path }) => path === SETTINGS_FILE,
  },
  {
    status: 'irrelevant',
    reason: 'documentation',
    applies: ({ path }) => DOCUMENTATION.test(path) && !isStructured(path),
  },
  {
    status: 'irrelevant',
    reason: 'settings of a development tool or a pipeline',
    applies: (file) => (TOOL_SETTINGS.test(file.path) || PIPELINE.test(file.path)) && !isManifest(file),
  },
  {
    status: 'irrelevant',
    reason: 'outside the path, and nothing there refers to it',
    applies: ({ isInPath, isUnreached, reader, path }) =>
      !isInPath && !isUnreached && reader === undefined && basename(path) !== '.sourceignore',
  },
  {
    status: 'unseen',
    reason: 'Flux or Argo CD may read it, and it was not evaluated',
    applies: ({ path }) => /^\.(argocd-source|sourceignore)/.test(basename(path)),
  },
  {
    status: 'unseen',
    reason: 'it cannot be read as text',
    applies: ({ path, isText }) => !isText && isStructured(path),
  },
  {
    status: 'unseen',
    reason: 'programs and templates are never run; compare their output',
    applies: ({ path, texts }) => isProgram(path, texts),
  },
  {
    status: 'irrelevant',
    reason: 'no kind in it affects traffic',
    applies: (file) => isManifest(file) && !file.texts.flatMap(mentionedKinds).some(kindAffectsTraffic),
  },
  {
    status: 'unseen',
    reason: `neither Flux nor Argo CD applies it, in one tree or both; if something else does, pass its path, or add its environment to ${SETTINGS_FILE}`,
    applies: ({ isUnreached }) => isUnreached,
  },
  {
    status: 'unseen',
    reason: `no environment reads it; if it is hidden, pass its path, or else add its environment to ${SETTINGS_FILE}`,
    applies: (file) => file.isInPath && isManifest(file),
  },
  {
    status: 'unseen',
    reason: 'looks like Helm values, but no known build uses it',
    applies: ({ path, texts, isInPath }) =>
      isInPath && isStructured(path) && (/values/.test(basename(path)) || texts.some((one) => ROUTE_VALUES.test(one))),
  },
  {
    status: 'unseen',
    reason: ({ reader }) => `${reader} may read it, and was not evaluated`,
    applies: ({ path, reader }) => reader !== undefined && DATA.test(path),
  },
];

const OTHERWISE: Omit<FileRule, 'applies'> = {
  status: 'irrelevant',
  reason: 'it has no route, and nothing that deploys reads it',
};

export function ruleFor(file: UnreadFile): { readonly status: FileRule['status']; readonly reason: string } {
  const { status, reason } = RULES.find(({ applies }) => applies(file)) ?? OTHERWISE;
  return { status, reason: typeof reason === 'string' ? reason : reason(file) };
}
