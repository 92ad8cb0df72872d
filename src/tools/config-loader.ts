// Reads --config and --values. Every command gets its configuration from here.
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { parse } from 'yaml';
import { compileMistakes, parseCheckedObject } from '../app/load.js';
import type { ReadTemplate } from '../config/code/templates.js';
import { CONFIG_FILE, configFileOf } from '../config/load-config.js';
import { parseConfig } from '../config/parse-config.js';
import { type ConfigDiagnostic, ConfigError, type RenderConfig } from '../config/render-config.js';
import { memoryReader, readOrThrow, templateReader } from '../config/source/read-files.js';
import { applyValues, documentOfValues, documentText } from '../install/installed-config.js';
import { type InstallOptions, NAME } from '../install/manifest.js';
import { describesProxy } from '../install/proxy.js';
import { REFUSALS } from '../install/refusals.js';
import { OWN_CONFIG, placedInOwnConfig, placedInValues } from '../install/value-places.js';
import { type ParsedValues, parseValues, type ValuesFile } from '../install/values.js';
import { SHIPPED_CONFIG } from '../util/package-root.js';
import { messageOf, systemErrorCode } from '../util/system-error.js';
import { UsageError } from '../util/usage-error.js';
import { decodeText } from '../util/decode-text.js';

/** The text of a RenderConfig, and the files that it names. */
export interface ConfigText {
  readonly file: string;
  readonly text: string;
  readonly read: ReadTemplate;
}

export interface LoadedConfig extends ConfigText {
  readonly config: RenderConfig;
}

export interface InstallFlags {
  readonly config: string;
  readonly values: readonly string[];
  readonly namespace: string;
  readonly fullname?: string | undefined;
}

export interface InstalledConfig extends LoadedConfig {
  readonly parsed: ParsedValues;
  readonly fullname: string;
}

const NO_FILES = memoryReader([], 'is not part of the value; write it inline, or pass the configuration with --config');

/** The package's own files do not change while a command runs. */
let shipped: LoadedConfig | undefined;

/** A RenderConfig as it is written. Throws ConfigError. */
export function loadRenderConfig(path: string): LoadedConfig {
  if (path === SHIPPED_CONFIG && shipped !== undefined) return shipped;
  const file = configFileOf(path);
  const source = { file, text: readOrThrow(file), read: templateReader(dirname(file)) };
  const loaded = { ...source, config: parseText(source) };
  if (path === SHIPPED_CONFIG) shipped = loaded;
  return loaded;
}

/** The RenderConfig that an install with these chart values stores. Throws UsageError and ConfigError. */
export function loadInstalledConfig(flags: InstallFlags): InstalledConfig {
  const { namespace } = flags;
  const parsed = parseValues(flags.values.map(readValuesFile));
  const derivedName = namespace === NAME ? NAME : `${NAME}-${namespace}`;
  const fullname = flags.fullname ?? (parsed.values.fullnameOverride || derivedName);
  return { ...withValues(flags.config, parsed, { fullname, namespace }), parsed, fullname };
}

/** @param extraContext Settings to try, which are merged into those of the text. */
export function parseText({ file, text, read }: ConfigText, extraContext?: object): RenderConfig {
  return parseConfig(text, file, read, compileMistakes, extraContext);
}

function withValues(
  path: string,
  parsed: ParsedValues,
  install: Pick<InstallOptions, 'fullname' | 'namespace'>,
): LoadedConfig {
  const place = (mistake: ConfigDiagnostic): ConfigDiagnostic => placedInValues(mistake, parsed.layers);
  if (path === SHIPPED_CONFIG && parsed.values.ownConfig === '') {
    const document = documentOfValues(parsed, install);
    const config = placingMistakes(() => parseCheckedObject(document), place);
    return { file: CONFIG_FILE, text: documentText(document), read: NO_FILES, config };
  }
  // Checked alone first, so that its mistakes are reported with their own line numbers.
  const own = parsed.values.ownConfig === '' ? loadRenderConfig(path) : loadOwnConfig(path, parsed);
  const source = { ...own, text: applyValues(own.text, parsed, install) };
  return { ...source, config: placingMistakes(() => parseText(source), place) };
}

function loadOwnConfig(path: string, { values, layers }: ParsedValues): LoadedConfig {
  if (path !== SHIPPED_CONFIG)
    throw new UsageError('--config and the value ownConfig both give a RenderConfig; remove one');
  const source = { file: OWN_CONFIG, text: values.ownConfig, read: NO_FILES };
  const place = (mistake: ConfigDiagnostic): ConfigDiagnostic => placedInOwnConfig(mistake, layers);
  const config = placingMistakes(() => parseText(source), place);
  if (describesProxy(parse(source.text))) throw new UsageError(REFUSALS.ownConfigWithProxy());
  return { ...source, config };
}

function placingMistakes(load: () => RenderConfig, place: (one: ConfigDiagnostic) => ConfigDiagnostic): RenderConfig {
  try {
    return load();
  } catch (error) {
    throw error instanceof ConfigError ? new ConfigError(error.diagnostics.map(place)) : error;
  }
}

function readValuesFile(name: string): ValuesFile {
  try {
    return { name, text: decodeText(readFileSync(name === '-' ? 0 : name)) };
  } catch (error) {
    const isFolder = systemErrorCode(error) === 'EISDIR';
    const cause = isFolder
      ? 'it is a folder; name a values file, or pass a RenderConfig with --config'
      : messageOf(error);
    throw new UsageError(`cannot read --values ${name}: ${cause}`);
  }
}
