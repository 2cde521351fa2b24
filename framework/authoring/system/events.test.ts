import { expect, test } from 'vitest';
import type { Env } from '../../../sim/index.ts';
import type { Tester } from '../../definitions/define/tester.ts';
import { EventDispatcher, type EventInvariant } from './events.ts';

type Saved = { readonly type: 'saved'; readonly keys: readonly string[] };

const hasKeys: EventInvariant<Saved> = {
  name: 'a save has keys',
  needs: ['saved'],
  start: () => (event) => (event.keys.length > 0 ? undefined : 'no keys'),
};

function reportWithoutKeys(isReference: boolean): string[] {
  const t = { checking: <T>(work: () => T): T => work() } as Tester<unknown, unknown>;
  const events = new EventDispatcher(t, undefined, [hasKeys], isReference);
  events.reporterFor({ id: 's0', incarnation: 1 } as Env)({ type: 'saved' } as Saved);
  return events.unchecked();
}

test("an invariant that cannot read a user's event is listed as not checked", () => {
  expect(reportWithoutKeys(false)).toEqual([expect.stringMatching(/^a save has keys \(a "saved"/)]);
});

test('an invariant that cannot read an event of the reference implementation throws', () => {
  expect(() => reportWithoutKeys(true)).toThrow(TypeError);
});
