import { fieldOfLine, quotedField } from '../../../src/render/output/blamed-field.js';

const rules = [{ record: 'errors', expr: 'sum(up) by (instance)', for: '5x', summary: '{{ humanise instance }}' }];
const copy = { 'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify({ rules }) };
const item = { metadata: { name: 'web', annotations: { ...copy, note: 'up' } }, spec: { rules } };

const lineOf = (text, code, value) => [
  { code: '', text },
  { code, text: value },
];

it.each([
  ['function "humanise" not defined', 'spec.rules[0].summary'],
  ['not a valid duration string: "5x"', 'spec.rules[0].for'],
  ['function "instance" not defined', undefined],
  ['unexpected "}" in operand', undefined],
  ['rule 1, "errors": invalid', undefined],
])('finds the field of %j', (message, field) => {
  expect(quotedField(item, message)).toBe(field);
});

it('does not blame an annotation whose value is in the line by accident', () => {
  const line = lineOf('expr: ', 'rule.expr', '"sum(up) by (instance)"');
  expect(fieldOfLine(item, line, { text: 'parse error', isOfOtherChecker: true })).toBe('spec.rules[0].expr');
});

it('does not blame the name with which the checker only locates a fault', () => {
  const finding = { text: `rule 1, "errors": invalid field 'for' in recording rule`, isOfOtherChecker: true };
  expect(fieldOfLine(item, lineOf('- record: ', 'rule.record', '"errors"'), finding)).toBeUndefined();
});

it('tells equal values apart by the template, or else names none', () => {
  const object = { metadata: { annotations: { 'a/timeout-connect': 'soon', 'a/timeout-server': 'soon' } } };
  const fieldOf = (text) => fieldOfLine(object, lineOf(text, 'value', 'soon'), { text: 'unexpected character' });
  expect(fieldOf('timeout server ')).toBe('metadata.annotations["a/timeout-server"]');
  expect(fieldOf('wait ')).toBeUndefined();
});
