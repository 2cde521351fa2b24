import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { strictPrefix } from '../../framework/definitions/define/strict-values.ts';
import { hashString } from '../../sim/kernel/digest.ts';
import { stateHash } from './state-hash.ts';

test('each state of a growing log has the hash of its JSON, as in saved plans', async () => {
  const command = fc.oneof(fc.string(), fc.string({ unit: 'binary' }), fc.integer());
  const steps = fc.array(fc.tuple(fc.nat(3), fc.array(command, { maxLength: 3 })));
  await fc.assert(
    fc.property(steps, (all) => {
      const log: unknown[] = [];
      for (const [term, commands] of all) {
        log.push(...commands.map((one) => ({ command: one })));
        const state = {
          term,
          votedFor: undefined,
          log: strictPrefix(log, log.length),
          majority: 2,
        };
        expect(stateHash(state)).toBe(hashString(JSON.stringify(state)));
      }
    }),
  );
  expect(stateHash(undefined)).toBe(hashString(''));
});
