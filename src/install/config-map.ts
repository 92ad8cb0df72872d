import { createHash } from 'node:crypto';
import { IMAGE_ANNOTATION } from '../config/annotations.js';
import { ARCHIVE_FILE, packArchive } from '../config/code/archive.js';
import { CONFIG_FILE } from '../config/source/read-files.js';
import type { RenderConfig } from '../config/render-config.js';
import {
  type ConfigFile,
  type InstallOptions,
  type Manifest,
  metadata,
  NAME,
  PROXY_ANNOTATION,
  withoutEmpty,
} from './manifest.js';
import { hasProxy } from './proxy.js';

export const CONFIG_MAP = `${NAME}-config`;

/** Where the files stand inside the Pod. */
export const CONFIG_FOLDER = '/etc/rendergate';

/** What the API server lets the values of one ConfigMap take together, bytes. */
const MAX_BYTES = 1024 * 1024;

/** The files together are more than a ConfigMap holds. */
export class ConfigTooLargeError extends Error {
  override readonly name = 'ConfigTooLargeError';
  readonly code = 'CONFIG_TOO_LARGE';
}

interface StoredFile {
  readonly path: string;
  /** A Buffer is the archive. */
  readonly content: string | Buffer;
}

/** The ConfigMap with the RenderConfig and its template files. Throws ConfigTooLargeError. */
export function configMap(config: RenderConfig, { namespace, files, image }: InstallOptions): Manifest[] {
  const data: Record<string, string> = {};
  const binaryData: Record<string, string> = {};
  for (const { path, content } of fitted(files)) {
    if (typeof content === 'string') data[keyOf(path)] = content;
    else binaryData[keyOf(path)] = content.toString('base64');
  }
  const annotations = { [IMAGE_ANNOTATION]: image, ...(!hasProxy(config) && { [PROXY_ANNOTATION]: 'none' }) };
  const own = { ...metadata(CONFIG_MAP, namespace, 'server'), annotations };
  return [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: own, data, ...withoutEmpty({ binaryData }) }];
}

/** The volume that puts each key back at the path that `templateFile` says. */
export function configVolume(name: string, files: readonly ConfigFile[]): object {
  const paths = fitsAsText(files) ? files.map(({ path }) => path) : [CONFIG_FILE, ARCHIVE_FILE];
  const items = paths.map((path) => ({ key: keyOf(path), path }));
  return { name, configMap: { name: CONFIG_MAP, items } };
}

/**
 * SHA-256 over what the checker's container reads only when it starts: on the Pod template, so that a change of it rolls the
 * replicas. All else they take from the mounted files as these change.
 */
export function checkDigest({ check }: RenderConfig): string {
  return createHash('sha256').update(JSON.stringify(check)).digest('hex');
}

/**
 * A key can't hold "/": it becomes "__", and any other byte that a key can't hold, "_" too, "_" and its number. So no two
 * paths share a key.
 */
export function keyOf(path: string): string {
  const escaped = (byte: number): string => {
    const char = String.fromCharCode(byte);
    if (/[A-Za-z0-9.-]/.test(char)) return char;
    return char === '/' ? '__' : `_${byte.toString(16).padStart(2, '0')}`;
  };
  return [...Buffer.from(path)].map(escaped).join('');
}

/** The inverse of `keyOf`. */
export function pathOf(key: string): string {
  const bytes = key.replace(/__|_([0-9a-f]{2})/g, (_, hex?: string) =>
    hex ? String.fromCharCode(parseInt(hex, 16)) : '/',
  );
  return Buffer.from(bytes, 'latin1').toString();
}

function asText({ path, text }: ConfigFile): StoredFile {
  return { path, content: text };
}

function fitsAsText(files: readonly ConfigFile[]): boolean {
  return sizeOf(...files.map(asText)) <= MAX_BYTES;
}

/** Puts all files but the document into an archive if they do not fit as text. */
function fitted(files: readonly ConfigFile[]): StoredFile[] {
  const plain = files.map(asText);
  if (fitsAsText(files)) return plain;
  const archive = packArchive(files.flatMap(({ path, text }) => (path === CONFIG_FILE ? [] : [[path, text] as const])));
  const packed = [...plain.filter(({ path }) => path === CONFIG_FILE), { path: ARCHIVE_FILE, content: archive }];
  if (sizeOf(...packed) <= MAX_BYTES) return packed;
  const largest = plain.toSorted((a, b) => sizeOf(b) - sizeOf(a)).slice(0, 3);
  const list = largest.map((file) => `${file.path} (${sizeOf(file)})`).join(', ');
  throw new ConfigTooLargeError(
    `the configuration takes ${sizeOf(...packed)} bytes with its templates compressed, and a ConfigMap holds ` +
      `${MAX_BYTES}, so the API server would refuse it; shorten its largest files: ${list}`,
  );
}

function sizeOf(...files: readonly StoredFile[]): number {
  return files.reduce((sum, { content }) => sum + Buffer.byteLength(content), 0);
}

/** Client-side apply copies the whole object into an annotation, and annotations are limited to 256 KiB. */
export function applySizeWarnings(object: unknown): string[] {
  // kubectl writes these characters as six-byte escapes.
  const kib = Math.ceil(Buffer.byteLength(JSON.stringify(object).replaceAll(/[<>&]/g, '\\u0000')) / 1024);
  if (kib < 256) return [];
  return [
    `the configuration takes ${kib} KiB, and a client-side kubectl apply fails at 256 KiB. ` +
      'Use kubectl apply --server-side, or keep only your changes in a configuration with "extends: shipped".',
  ];
}
