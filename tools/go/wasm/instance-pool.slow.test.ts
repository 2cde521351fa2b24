import { describe, expect, test } from 'vitest';
import { buildModule } from './node-build.ts';
import { Instance, Template, type InstanceHost } from './node-instance.ts';
import { findModule } from '../build/node-module.ts';
import { fixedLeader, hasGo, open } from '../testing/node-solutions.ts';

function newHost(): InstanceHost {
  const outputs = { print: () => {}, changed: () => {}, gobTypes: new Map(), runEnd: [] };
  return { elapsedNs: 0, clockNs: 0, pid: 2, uint32: () => 7, ...outputs };
}

describe.skipIf(!hasGo)('a reused WebAssembly instance', () => {
  test.for([1, 65_537])('starts like a new one if one byte in %i was set', async (step) => {
    const program = await buildModule(findModule(fixedLeader), 'lab3');
    const template = new Template(program);
    const host = newHost();
    const first = new Instance(template, host);
    const memory = first.memory();
    const initial = Buffer.from(memory);
    for (let at = memory.length - 1; at >= 0; at -= step) memory[at] = 0xff;
    for (const callback of host.runEnd) callback();

    const second = new Instance(template, newHost());

    expect(second.memory().buffer === memory.buffer).toBe(true);
    expect(second.memory().equals(initial)).toBe(true);
    expect(() => first.memory()).toThrow('a Go process was used after its run had ended');
  });

  test('gives the same run, also next to another run', async () => {
    const target = await open(fixedLeader, 'raft/initial-election');
    const digestOf = async (seed: string): Promise<string> =>
      (await target.run({ from: { seed }, isTraced: false })).result.digest;
    const alone = [await digestOf('1'), await digestOf('2')];

    expect(await Promise.all([digestOf('1'), digestOf('2')])).toEqual(alone);
  });
});
