import { expect, test } from 'vitest';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { World } from '../world.ts';
import { type Failure, withKind } from './failure.ts';

async function failureOfThrowing(error: Error): Promise<Failure | undefined> {
  const world = new World(1, { host: nodeHost() });
  world.addNode('n0', () => {
    throw error;
  });
  await world.run();
  return world.failure;
}

test('an uncaught error reports its kind separately from its message', async () => {
  const failure = await failureOfThrowing(withKind(new TypeError('new wording'), 'old wording'));

  expect(failure).toMatchObject({
    message: 'TypeError: new wording',
    problemKind: 'TypeError: old wording',
  });
});

test('an uncaught error without a kind is identified by its message', async () => {
  const failure = await failureOfThrowing(new Error('only wording'));

  expect(failure).toMatchObject({ message: 'only wording', problemKind: undefined });
});
