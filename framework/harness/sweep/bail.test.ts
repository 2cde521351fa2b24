import { expect, test } from 'vitest';
import { ExitCode } from '../../definitions/judge/exit-code.ts';
import { Bail } from './bail.ts';

test('--bail counts failures, but neither passes nor inconclusive results', () => {
  const bail = new Bail(2).add(ExitCode.asExpected, ExitCode.undecided, ExitCode.violation);

  expect(bail.isReached).toBe(false);
  expect(bail.add(ExitCode.nondeterminism).isReached).toBe(true);
  expect(new Bail().mayStopAt(ExitCode.violation)).toBe(false);
});
