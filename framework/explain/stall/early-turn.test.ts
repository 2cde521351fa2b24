import { expect, test } from 'vitest';
import { Trace } from '../../../sim/index.ts';
import { earlyTurn } from './early-turn.ts';

test('an early turn follows the last fault, and differs only in its numbers', () => {
  const trace = new Trace();
  for (let event = 1; event <= 100; event++) {
    const common = { event, cause: event, timeUs: event, node: 's' };
    const payload = event % 2 === 0 ? { gone: event } : { found: event };
    trace.record({ ...common, kind: 'message', label: 'fetch', payload });
    if (event === 11) trace.record({ ...common, kind: 'heal', label: 'cut' });
  }

  expect([earlyTurn(trace, 100), earlyTurn(trace, 99), earlyTurn(trace, 2)]).toEqual([16, 17, 2]);
});
