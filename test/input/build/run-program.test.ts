import { expect, it } from '@jest/globals';
import { runProgram } from '../../../src/input/build/run-program.js';

it("passes none of the user's variables but PATH", () => {
  const result = runProgram('env', [], { env: { GIVEN: '1' } });
  const names = result.ok ? result.stdout.toString().match(/^\w+/gm) : [];
  expect(names?.sort()).toEqual(['GIVEN', 'HOME', 'PATH', 'TMPDIR']);
});

it.each([
  ['yes', [], 'yes printed more than 1 MiB'],
  ['sh', ['-c', 'echo warning >&2; echo "Error: $HOME/a.yaml is wrong" >&2; exit 1'], 'sh failed: a.yaml is wrong'],
  ['sh', ['-c', '\0'], 'an argument of sh has a NUL byte'],
  ['no-such-program', [], 'no-such-program was not found; install it'],
])('explains the failure of %s %j', (name, args, problem) => {
  expect(runProgram(name, args, { maxBytes: 2 ** 20 })).toMatchObject({ ok: false, problem });
});
