import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkOperations, models } from '../../porcupine-ts/index.ts';
import type { WorkloadOptions } from '../checker-workloads.ts';
import { calls, messages, timers } from '../kernel.ts';
import { nsPerOperation, processorTime, type Side } from '../measure.ts';
import { generatedHistory, type History, publicHistories } from './histories.ts';
import { buildChecker, buildHeap, buildSimulators, built, MissingPeer } from './toolchains.ts';

/** One workload, run by both Faultlab and a peer tool. */
export interface Row {
  readonly peer: string;
  readonly work: string;
  /** Runs the workload and resolves to its CPU time in ns. `theirs` does the same for the peer. */
  readonly ours: () => Promise<number>;
  readonly theirs: () => number;
}

/** A peer that cannot be measured, and the reason. */
export interface Missing {
  readonly peer: string;
  readonly reason: string;
}

const groups: readonly { readonly peer: string; readonly rows: () => Row[] }[] = [
  { peer: 'MadSim and Turmoil', rows: simulatorRows },
  { peer: 'C++', rows: heapRows },
  { peer: 'Porcupine', rows: checkerRows },
];

export function allRows(): (Row | Missing)[] {
  return groups.flatMap(({ peer, rows }): (Row | Missing)[] => {
    try {
      return rows();
    } catch (error) {
      if (error instanceof MissingPeer) return [{ peer, reason: error.message }];
      throw error;
    }
  });
}

const CALLS = 40_000;
const MESSAGES = 200_000;
const TIMERS = 400_000;

function simulatorRows(): Row[] {
  const { madsim, turmoil } = buildSimulators();
  const [call, message] = [
    'a call: 5 clients each call one server and await its reply, in `async` code',
    'a message: 5 nodes pass 1,000 heartbeats round a ring, each a copy of its own',
  ];
  return [
    simulated('MadSim', call, calls.ours, madsim, ['calls', CALLS]),
    simulated('Turmoil', call, calls.ours, turmoil, ['calls', CALLS]),
    simulated('MadSim', message, messages.ours, madsim, ['messages', MESSAGES]),
    simulated('Turmoil', message, messages.ours, turmoil, ['messages', MESSAGES]),
  ];
}

function heapRows(): Row[] {
  const work = 'a timer: pop the earliest of 1,000 and set another one';
  return [simulated('C++ heap', work, timers.ours, buildHeap(), [1000, TIMERS])];
}

/**
 * Returns a row for a simulation workload. The last of the peer's `args` is the operation count.
 */
function simulated(
  peer: string,
  work: string,
  ours: Side,
  program: string,
  args: readonly (string | number)[],
): Row {
  return {
    peer,
    work,
    async ours() {
      // Run once untimed, so that GC and JIT work from the previous row does not count. Peers start
      // in a fresh process.
      await ours();
      return await nsPerOperation(ours, processorTime);
    },
    theirs: () => Number(outputOf(program, args)) / Number(args.at(-1)),
  };
}

/**
 * Workloads that Porcupine finishes in time. With 50 clients on one key, it times out on even 1,000
 * operations.
 */
const GENERATED: readonly WorkloadOptions[] = [
  { clients: 1, operations: 10_000 },
  { clients: 10, operations: 1_000 },
  { clients: 10, operations: 10_000 },
  { clients: 50, operations: 10_000, keys: 10 },
  { clients: 50, operations: 100_000, keys: 10 },
];

function checkerRows(): Row[] {
  const { program, module } = buildChecker();
  const generated = GENERATED.map((options) => {
    const { clients, operations, keys = 1 } = options;
    const many = operations.toLocaleString('en-US');
    const work = `a verdict on ${many} operations; clients: ${clients}, keys: ${keys}`;
    return checked(program, work, [generatedHistory(options)]);
  });
  const work = "a verdict on each of Porcupine's own histories that it decides within 10 s";
  return [checked(program, work, publicHistories(module)), ...generated];
}

function checked(program: string, work: string, all: readonly History[]): Row {
  const verdicts = judgedByPorcupine(program, all).map(({ verdict }) => verdict);
  const histories = all.filter((_, index) => verdicts[index] !== 'unknown');
  return {
    peer: 'Porcupine',
    work,
    ours: () => Promise.resolve(sum(histories.map(nsOfVerdict))),
    theirs: () => sum(judgedByPorcupine(program, histories).map(({ ns }) => ns)),
  };
}

/** Short checks are repeated for at least this long, as in `checker/main.go`. */
const LONG_ENOUGH_NS = 20_000_000n;

function nsOfVerdict({ model, operations }: History): number {
  const start = processorTime();
  for (let checks = 1; ; checks++) {
    checkOperations(models[model]!, operations);
    const ns = processorTime() - start;
    if (ns >= LONG_ENOUGH_NS) return Number(ns) / checks;
  }
}

/** Checks the histories with Porcupine. Throws if one of its verdicts differs from Faultlab's. */
function judgedByPorcupine(
  program: string,
  histories: readonly History[],
): { readonly verdict: string; readonly ns: number }[] {
  const file = join(built, 'histories.json');
  writeFileSync(file, JSON.stringify(histories));
  const lines = outputOf(program, [file]).trim().split('\n');
  return lines.map((line, index) => {
    const [verdict = '', ns] = line.toLowerCase().split(' ');
    const { model, operations } = histories[index]!;
    const our = checkOperations(models[model]!, operations).verdict;
    if (verdict !== 'unknown' && verdict !== our) {
      throw new Error(`history ${index}: Porcupine says ${verdict}, we say ${our}`);
    }
    return { verdict, ns: Number(ns) };
  });
}

function sum(values: readonly number[]): number {
  return values.reduce((a, b) => a + b, 0);
}

function outputOf(program: string, args: readonly (string | number)[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args.map(String), {
    encoding: 'utf8',
  });
  if (status !== 0) throw error ?? new Error(`${program} ${args.join(' ')}: ${stderr}`);
  return stdout;
}
