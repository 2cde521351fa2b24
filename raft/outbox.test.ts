import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Outbox } from './outbox.ts';

test('a step without changes is released immediately if nothing waits', () => {
  const released: string[] = [];
  new Outbox().add(() => released.push('a'));
  expect(released).toEqual(['a']);
});

test('a step without changes waits for earlier steps', () => {
  const outbox = new Outbox();
  const released: string[] = [];
  const durable = outbox.addUnwritten(() => released.push('write'));
  outbox.add(() => released.push('answer'));
  expect(released).toEqual([]);
  durable();
  expect(released).toEqual(['write', 'answer']);
});

test('steps are released once and in order, when all earlier ones are durable', async () => {
  const steps = fc.array(fc.boolean(), { maxLength: 12 });
  const property = fc.property(
    steps,
    fc.iterator(fc.nat(11), { minLength: Infinity }),
    (written, order) => {
      const outbox = new Outbox();
      const released: number[] = [];
      const waiting = new Map<number, () => void>();
      written.forEach((isWritten, step) => {
        if (isWritten)
          waiting.set(
            step,
            outbox.addUnwritten(() => released.push(step)),
          );
        else outbox.add(() => released.push(step));
      });
      for (;;) {
        const first = Math.min(...waiting.keys(), written.length);
        expect(released).toEqual([...written.keys()].slice(0, first));
        const open = [...waiting.keys()];
        if (open.length === 0) break;
        const next = open[order.next().value! % open.length]!;
        waiting.get(next)!();
        waiting.delete(next);
      }
    },
  );
  await fc.assert(property);
});

test('a step added during a release is released in order', () => {
  const outbox = new Outbox();
  const released: string[] = [];
  const durable = outbox.addUnwritten(() => {
    released.push('first');
    outbox.add(() => released.push('added'));
  });
  outbox.add(() => released.push('second'));
  durable();
  expect(released).toEqual(['first', 'second', 'added']);
});
