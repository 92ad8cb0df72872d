import { basename, posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ReadTemplate } from '../../config/code/templates.js';
import { ConfigError, type RenderConfig, templatesOf, USUAL_COMMAND } from '../../config/render-config.js';
import { SHIPPED_CONFIG } from '../../util/package-root.js';
import { UsageError } from '../../util/usage-error.js';
import { type ConfigText, type LoadedConfig, loadRenderConfig, parseText } from '../config-loader.js';
import type { ConfigSpec } from './schema.js';
import type { SourceLocation } from './source-location.js';

/** The configuration for the tests of one document, which can have its own versions of some files. Throws UsageError. */
export function configOfTests(
  spec: ConfigSpec | undefined,
  tested: LoadedConfig,
  location: SourceLocation,
): RenderConfig {
  if (spec === undefined) return tested.config;
  const base = spec.base === undefined ? tested : loadRenderConfig(SHIPPED_CONFIG);
  const texts = new Map(Object.entries(spec.files).map(([name, text]) => [posix.normalize(name), text]));
  const document = basename(base.file);
  const replaced: ReadTemplate = (name) => {
    const text = texts.get(posix.normalize(name));
    return text === undefined ? base.read(name) : { text };
  };
  const read = Object.assign(replaced, base.read.list && { list: base.read.list });
  const config = parse({ file: document, text: texts.get(document) ?? base.text, read }, location);

  const used = templatesOf(config).flatMap(({ file, inherited }) => (inherited ? [] : [posix.normalize(file)]));
  const unused = Object.keys(spec.files).find((name) => ![document, ...used].includes(posix.normalize(name)));
  if (unused !== undefined) throw location.at('files', unused).error('the configuration has no such file of its own');
  // A test file from someone else must not choose a program to run.
  if (![base.config.check.command, USUAL_COMMAND].some((command) => isDeepStrictEqual(command, config.check.command)))
    throw location.at('files', document).error('a test cannot change spec.check.command');
  return config;
}

function parse(source: ConfigText, location: SourceLocation): RenderConfig {
  try {
    return parseText(source);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new UsageError(`${location.describe('gives an invalid configuration')}\n${error.message}`);
  }
}
