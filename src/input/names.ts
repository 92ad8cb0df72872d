/** A name format of the Kubernetes API. */
export interface NameFormat {
  readonly pattern: RegExp;
  readonly requirement: string;
}

const LABEL = '[a-z0-9](?:[-a-z0-9]*[a-z0-9])?';
const SUBDOMAIN = `${LABEL}(?:\\.${LABEL})*`;
const WORD = '[A-Za-z0-9](?:[-\\w.]{0,61}[A-Za-z0-9])?';
const ENDS = 'and start and end with a letter or digit';

export const DNS_LABEL: NameFormat = {
  pattern: new RegExp(`^(?=.{1,63}$)${LABEL}$`),
  requirement: `must have at most 63 lowercase letters, digits or "-", ${ENDS}`,
};

export const DNS_SUBDOMAIN: NameFormat = {
  pattern: new RegExp(`^(?=.{1,253}$)${SUBDOMAIN}$`),
  requirement: `must have at most 253 lowercase letters, digits, "-" or ".", ${ENDS}`,
};

export const HOST: NameFormat = {
  pattern: new RegExp(`^(?=.{0,253}$)(?!\\d+(?:\\.\\d+){3}$)(?:(?:\\*\\.)?${SUBDOMAIN})?$`),
  requirement: 'must be a lowercase DNS name, optionally starting with "*."',
};

export const QUALIFIED_NAME: NameFormat = {
  pattern: new RegExp(`^(?:(?=[^/]{1,253}/)${SUBDOMAIN}/)?${WORD}$`),
  requirement:
    'is not a valid key; use an optional DNS prefix with "/", then at most 63 letters, digits, "-", "_" or "."',
};

export const LABEL_VALUE: NameFormat = {
  pattern: new RegExp(`^(?:${WORD})?$`),
  requirement: `must have at most 63 letters, digits, "-", "_" or ".", ${ENDS}`,
};
