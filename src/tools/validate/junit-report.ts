import type { TestResult } from './result.js';
import { countResults } from './run-suite.js';
import { formatFailures, printable } from './text-report.js';

export function formatJunit(tests: readonly TestResult[]): string {
  const suites = [...new Set(tests.map(({ file }) => file))].flatMap((file) => {
    const cases = tests.filter((test) => test.file === file);
    return [`  <testsuite ${totals(file, cases)}>`, ...cases.map(testCase), '  </testsuite>'];
  });
  const root = `<testsuites ${totals('rendergate validate', tests)}>`;
  return ['<?xml version="1.0" encoding="UTF-8"?>', root, ...suites, '</testsuites>\n'].join('\n');
}

function totals(name: string, tests: readonly TestResult[]): string {
  const { failed, errors } = countResults(tests);
  const time = tests.reduce((sum, { durationMs }) => sum + durationMs, 0) / 1000;
  return attributes({ name, tests: tests.length, failures: failed, errors, time });
}

function testCase(test: TestResult): string {
  const { name, file, line, status, failures, durationMs } = test;
  const start = `    <testcase ${attributes({ name, classname: file, file, line, time: durationMs / 1000 })}`;
  if (status === 'passed') return `${start}/>`;
  const tag = status === 'failed' ? 'failure' : 'error';
  const message = failures[0]?.message.split('\n')[0] ?? '';
  return `${start}>\n      <${tag} ${attributes({ message })}>${escape(formatFailures(test))}</${tag}>\n    </testcase>`;
}

function attributes(values: Readonly<Record<string, string | number>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}="${escape(String(value))}"`)
    .join(' ');
}

function escape(text: string): string {
  return printable(text).replace(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`);
}
