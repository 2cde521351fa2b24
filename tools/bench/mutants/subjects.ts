import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { BATCHED_DESIGN } from '../../../scenarios/lab3-raft/log-shapes/batched-raft.ts';
import type { Change } from '../../../scenarios/source-changes.ts';

/** The files to mutate, and the labs whose grading should detect the mutants. */
export interface Subject {
  readonly files: readonly string[];
  readonly labs: readonly string[];
  /**
   * A file whose exports replace components of the reference implementation, as with `--impl`. By
   * default nothing is replaced.
   */
  readonly impl?: string;
  /**
   * Source edits to apply before mutating. They turn the code into a different but correct design.
   */
  readonly design?: readonly Change[];
}

const example = (name: string, lab: string): Subject => {
  const impl = `examples/${name}.ts`;
  return { files: [impl], labs: [lab], impl };
};

/**
 * The files to mutate in the labs' reference implementations. They contain each protocol's
 * decisions, written as pure functions.
 */
export const rules: Readonly<Record<string, Subject>> = {
  mapreduce: { files: ['mapreduce/rules.ts'], labs: ['1'] },
  kvsrv: {
    files: ['kvsrv/server-rules.ts', 'kvsrv/clerk-rules.ts', 'kvsrv/lock-rules.ts'],
    labs: ['2'],
  },
  raft: { files: ['raft/core/rules.ts'], labs: ['3'] },
  rsm: { files: ['raft/rsm/rules.ts'], labs: ['4'] },
  shardkv: { files: ['shardkv/group-rules.ts', 'shardkv/ctrler-rules.ts'], labs: ['5'] },
};

/**
 * The targets for mutation testing among the example implementations. All of their code is mutated.
 */
export const examples: Readonly<Record<string, Subject>> = {
  'mapreduce-async': example('mapreduce-async', '1'),
  'kv-async': example('kv-async', '2'),
  'raft-async': example('raft-async', '3'),
  'raft-batched': { ...example('raft-async', '3'), design: BATCHED_DESIGN },
  'raft-pipelined': example('raft-pipelined', '3'),
  'kvraft-async': example('kvraft-async', '4'),
  'shardkv-async': example('shardkv-async', '5'),
};

/** Matches the files of a system that simulate an attacker, or that no solution replaces. */
const NOT_PROTOCOL = /^(contract|reference|admission|liar|lying-.*)\.ts$/;

/**
 * Returns a system's protocol files: those in its folder that `reference.ts` imports, directly or
 * indirectly.
 */
function protocolFiles(system: string): string[] {
  const textOf = (file: string): string =>
    readFileSync(packageFile(`systems/${system}/${file}`), 'utf8');
  const reached = new Set(['reference.ts']);
  for (const file of reached) {
    for (const [, name] of textOf(file).matchAll(/^import (?!type )[^;]*'\.\/([\w-]+\.ts)';/gm)) {
      reached.add(name!);
    }
  }
  return [...reached]
    .filter((file) => !NOT_PROTOCOL.test(file))
    .toSorted()
    .map((file) => `systems/${system}/${file}`);
}

/** The protocol files of the systems of the reading list. */
export const systems: Readonly<Record<string, Subject>> = Object.fromEntries(
  readdirSync(packageFile('systems'))
    .filter((name) => existsSync(packageFile(`systems/${name}/reference.ts`)))
    .map((name) => [name, { files: protocolFiles(name), labs: [name] }]),
);
