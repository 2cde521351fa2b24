import { describe, expect, test } from 'vitest';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { World, type Env } from '../sim/index.ts';
import { applier, type ApplierOptions } from './applier.ts';
import type { Apply, ApplyMessage } from './contract.ts';

const command = (index: number): ApplyMessage => ({ kind: 'command', index, command: `x${index}` });

/** Runs a node with an applier, and logs each delivered message with its time. */
async function runScript(
  options: ApplierOptions,
  work: (apply: Apply, env: Env, note: (what: string) => void) => void | Promise<void>,
): Promise<string[]> {
  const notes: string[] = [];
  const { isSynchronous } = options;
  const world = new World(1, { host: nodeHost(), isStrict: true });
  const program = (env: Env): void | Promise<void> => {
    const note = (what: string): void => void notes.push(`${what} at ${env.now()}`);
    const apply = applier(env, ({ index }) => note(`take ${index}`), options);
    return work(apply, env, note);
  };
  world.addNode('s0', program, { isSynchronous });
  await world.run();
  expect(world.failure).toBeUndefined();
  return notes;
}

describe('the applier', () => {
  test('delivers messages in order, never inside the apply call', async () => {
    const notes = await runScript({ isSynchronous: true }, (apply, _env, note) => {
      for (const index of [1, 2, 3]) void apply(command(index));
      note('returned');
    });
    expect(notes).toEqual(['returned at 0', 'take 1 at 0', 'take 2 at 0', 'take 3 at 0']);
  });

  test('returns no promise to a synchronous Raft', async () => {
    await runScript({ isSynchronous: true }, (apply) => {
      expect(apply(command(1))).toBeUndefined();
    });
  });

  test('lets an asynchronous Raft wait until its message is delivered', async () => {
    const notes = await runScript(
      { isSynchronous: false, pauseMs: () => 2 },
      async (apply, _, note) => {
        const second = Promise.resolve(apply(command(1))).then(() => note('resolved 1'));
        await apply(command(2));
        note('resolved 2');
        await second;
      },
    );
    expect(notes).toEqual(['take 1 at 2', 'resolved 1 at 2', 'take 2 at 4', 'resolved 2 at 4']);
  });

  test('pauses before each message, regardless of when they are queued', async () => {
    const notes = await runScript({ isSynchronous: true, pauseMs: () => 5 }, (apply, env) => {
      void apply(command(1));
      void apply(command(2));
      env.setTimer(7, () => void apply(command(3)));
      env.setTimer(40, () => void apply(command(4)));
    });
    expect(notes).toEqual(['take 1 at 5', 'take 2 at 10', 'take 3 at 15', 'take 4 at 45']);
  });

  test('handles 100,000 messages queued at once', async () => {
    const last = 100_000;
    const notes = await runScript({ isSynchronous: true }, (apply) => {
      for (let index = 1; index <= last; index++) void apply(command(index));
    });
    expect(notes).toHaveLength(last);
    expect(notes.at(-1)).toBe(`take ${last} at 0`);
  });

  test('delivers a message queued during a delivery in a separate event', async () => {
    const taken: number[] = [];
    let depth = 0;
    const world = new World(1, { host: nodeHost() });
    world.addNode('s0', (env) => {
      const apply: Apply = applier(
        env,
        ({ index }) => {
          expect(++depth).toBe(1);
          taken.push(index);
          if (index < 4) void apply(command(index + 1));
          depth--;
        },
        { isSynchronous: true },
      );
      void apply(command(1));
    });
    await world.run();
    expect(world.failure).toBeUndefined();
    expect(taken).toEqual([1, 2, 3, 4]);
  });
});
