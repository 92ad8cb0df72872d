// Rewrites src/input/gateway/crd-schemas.json from the Gateway API versions that the conformance suites pin. Needs Go.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { load } from 'js-yaml';

const MODULE = 'sigs.k8s.io/gateway-api';
const CHANNELS = ['experimental', 'standard'];
const SUBDOMAIN = '^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$';
const KEYWORDS = new Set(
  `type format default enum pattern minLength maxLength minimum maximum required minItems maxItems maxProperties
  x-kubernetes-list-type x-kubernetes-list-map-keys`.split(/\s+/),
);

const releases = ['v1.6', '.'].map((directory) => {
  const cwd = new URL(`../test/conformance/gateway/${directory}`, import.meta.url);
  return JSON.parse(execFileSync('go', ['mod', 'download', '-json', MODULE], { cwd }));
});

/** The JSON of each distinct schema, with its position. */
const positions = new Map();

function define(schema) {
  const entries = Object.entries(schema).flatMap(([keyword, value]) => convert(keyword, value, schema));
  const json = JSON.stringify(Object.fromEntries(entries));
  if (!positions.has(json)) positions.set(json, positions.size);
  return positions.get(json);
}

function convert(keyword, value, schema) {
  switch (keyword) {
    case 'description':
    case 'x-kubernetes-map-type':
      return [];
    case 'properties':
      return [[keyword, Object.fromEntries(Object.entries(value).map(([name, field]) => [name, define(field)]))]];
    case 'items':
    case 'additionalProperties':
      return [[keyword, define(value)]];
    case 'pattern':
      // The same language, which a backtracking engine then matches in linear time.
      return [[keyword, value.replace('([\\t ]?[!-~]+)*', '([\\t ][!-~]+)*')]];
    case 'x-kubernetes-validations':
      return [['rules', rulesOf(schema)]];
    case 'oneOf':
      if (!JSON.stringify(value).includes('"IPAddress"')) throw new Error('oneOf is supported only for addresses');
      return [];
    default:
      if (!KEYWORDS.has(keyword)) throw new Error(`add the keyword ${keyword} to src/input/gateway/crd-schema.ts`);
      return [[keyword, value]];
  }
}

function rulesOf({ 'x-kubernetes-validations': rules, oneOf }) {
  const address = {
    rule: "self.type != 'IPAddress' || !has(self.value) || isIP(self.value)",
    message: 'value must be an IP address for the type IPAddress',
  };
  return [...rules, ...(oneOf ? [address] : [])]
    .filter(({ rule }) => !rule.includes('oldSelf'))
    .map(({ rule, message }) => ({ rule: adapt(rule), message }));
}

/** The CEL library has no `(?i)`, no index inside has(), no formats and no escapes for field names. */
function adapt(rule) {
  return rule
    .replace(/\(\?i\)([^"]*)/g, (_, pattern) => pattern.replaceAll('a-z', 'a-zA-Z'))
    .replace(/has\(([\w.]+\[\d+\])\.(\w+)\)/g, "('$2' in $1)")
    .replace(
      /!format\.dns1123Subdomain\(\)\.validate\((.+?\])\)\.hasValue\(\)/g,
      (_, name) => `${name}.matches('${SUBDOMAIN}')`,
    )
    .replaceAll('__namespace__', 'namespace');
}

const specs = {};
const directories = releases.flatMap(({ Dir }) => CHANNELS.map((channel) => join(Dir, 'config/crd', channel)));
for (const directory of directories) {
  for (const file of readdirSync(directory).filter((name) => /^gateway\.networking\.k8s\.io_(?!vap_)/.test(name))) {
    const { names, versions } = load(readFileSync(join(directory, file), 'utf8')).spec;
    for (const { name, schema } of versions.filter(({ served }) => served)) {
      const key = `${name}/${names.kind}`;
      specs[key] = [...new Set([...(specs[key] ?? []), define(schema.openAPIV3Schema.properties.spec)])];
    }
  }
}

const notice =
  `${MODULE} ${releases.map(({ Version }) => Version).join(' and ')} (Apache-2.0). Copyright The Kubernetes Authors. Licensed under the Apache License, Version 2.0: ` +
  'http://www.apache.org/licenses/LICENSE-2.0. These are the schemas of its CRDs, modified by ' +
  'scripts/update-crd-schemas.mjs: without descriptions, status and transition rules, and with expressions adapted to JavaScript.';
writeFileSync(
  new URL('../src/input/gateway/crd-schemas.json', import.meta.url),
  `{\n"notice":${JSON.stringify(notice)},\n"specs":${JSON.stringify(specs)},\n"schemas":[\n${[...positions.keys()].join(',\n')}\n]}\n`,
);
