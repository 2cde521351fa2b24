import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkOperations, models } from '../../../porcupine-ts/index.ts';
import type { WorkloadOptions } from '../checker-workloads.ts';
import { calls, messages, timers } from '../kernel.ts';
import { cpuNs, type Workload } from '../measure.ts';
import { generatedHistory, type History, publicHistories } from './histories.ts';
import { buildChecker, buildHeap, buildSimulators, built, MissingPeer } from './toolchains.ts';
import { sum } from '../../../framework/common/sum.ts';

/** One workload that runs on both Faultlab and a comparable tool, such as MadSim or Porcupine. */
export interface Row {
  readonly peer: string;
  readonly work: string;
  /** Runs the workload on Faultlab and resolves to its CPU time in ns. */
  readonly timeFaultlab: () => Promise<number>;
  /** Runs the workload on the other tool and returns its CPU time in ns. */
  readonly timePeer: () => number;
}

/** A tool that cannot be compared with Faultlab on this machine, and the reason. */
export interface SkippedPeer {
  readonly peer: string;
  readonly reason: string;
}

const groups: readonly { readonly peer: string; readonly rows: () => Row[] }[] = [
  { peer: 'MadSim and Turmoil', rows: simulatorRows },
  { peer: 'C++', rows: heapRows },
  { peer: 'Porcupine', rows: checkerRows },
];

export function allRows(): (Row | SkippedPeer)[] {
  return groups.flatMap(({ peer, rows }): (Row | SkippedPeer)[] => {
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
    'one RPC (5 async clients, 1 server)',
    'one message (1,000 heartbeats circulate among 5 nodes)',
  ];
  return [
    simulated('MadSim', call, calls.subject, madsim, ['calls', CALLS]),
    simulated('Turmoil', call, calls.subject, turmoil, ['calls', CALLS]),
    simulated('MadSim', message, messages.subject, madsim, ['messages', MESSAGES]),
    simulated('Turmoil', message, messages.subject, turmoil, ['messages', MESSAGES]),
  ];
}

function heapRows(): Row[] {
  const work = 'one timer (1,000 pending)';
  return [simulated('C++ heap', work, timers.subject, buildHeap(), [1000, TIMERS])];
}

/**
 * Returns a table row that times one simulation workload on Faultlab and on another tool.
 * @param args the arguments of the other tool's program. The last one is the number of operations.
 */
function simulated(
  peer: string,
  work: string,
  workload: Workload,
  program: string,
  args: readonly (string | number)[],
): Row {
  return {
    peer,
    work,
    async timeFaultlab() {
      // Run the workload once untimed, so that garbage collection and compilation left over from
      // the previous workload are not measured. The other tools need no such run, because each
      // starts in a fresh process.
      await workload();
      const startNs = cpuNs();
      const operations = await workload();
      return (cpuNs() - startNs) / operations;
    },
    timePeer: () => Number(runProgram(program, args)) / Number(args.at(-1)),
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
    const count = operations.toLocaleString('en-US');
    const work = `check ${count} operations (clients: ${clients}, keys: ${keys})`;
    return checked(program, work, [generatedHistory(options)]);
  });
  const work = "check Porcupine's test histories (those it finishes within 10 s)";
  return [checked(program, work, publicHistories(module)), ...generated];
}

function checked(program: string, work: string, all: readonly History[]): Row {
  const verdicts = checkWithPorcupine(program, all).map(({ verdict }) => verdict);
  const histories = all.filter((_, index) => verdicts[index] !== 'unknown');
  return {
    peer: 'Porcupine',
    work,
    timeFaultlab: () => Promise.resolve(sum(histories, timeCheckNs)),
    timePeer: () => sum(checkWithPorcupine(program, histories), ({ ns }) => ns),
  };
}

/**
 * A fast check is repeated for at least this many ns, to time it accurately. The Porcupine program
 * (`checker/main.go`) does the same.
 */
const MIN_MEASURED_NS = 20_000_000;

function timeCheckNs({ model, operations }: History): number {
  const start = cpuNs();
  for (let checks = 1; ; checks++) {
    checkOperations(models[model]!, operations);
    const ns = cpuNs() - start;
    if (ns >= MIN_MEASURED_NS) return ns / checks;
  }
}

/** Checks the histories with Porcupine. Throws if one of its verdicts differs from Faultlab's. */
function checkWithPorcupine(
  program: string,
  histories: readonly History[],
): { readonly verdict: string; readonly ns: number }[] {
  const file = join(built, 'histories.json');
  writeFileSync(file, JSON.stringify(histories));
  const lines = runProgram(program, [file]).trim().split('\n');
  return lines.map((line, index) => {
    const [verdict = '', ns] = line.toLowerCase().split(' ');
    const { model, operations } = histories[index]!;
    const ownVerdict = checkOperations(models[model]!, operations).verdict;
    if (verdict !== 'unknown' && verdict !== ownVerdict) {
      throw new Error(
        `history ${index}: Porcupine's verdict is ${verdict}, but Faultlab's is ${ownVerdict}`,
      );
    }
    return { verdict, ns: Number(ns) };
  });
}

function runProgram(program: string, args: readonly (string | number)[]): string {
  const { status, stdout, stderr, error } = spawnSync(program, args.map(String), {
    encoding: 'utf8',
  });
  if (status !== 0)
    throw error ?? new Error(`${program} ${args.join(' ')} exited with code ${status}: ${stderr}`);
  return stdout;
}
