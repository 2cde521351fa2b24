import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { UserCodeError } from '../harness/user-code/user-code-error.ts';

/** A lab that programs can be built of; named as its folder in shims/. */
export type Lab =
  'lab1' | 'lab2' | 'lab2-2024' | 'lab3' | 'lab4' | 'lab4-2024' | 'lab5' | 'lab5-2024';

/** A module of the course, as somebody has it on disk. */
export interface LabModule {
  /** The folder that holds the labs. */
  readonly root: string;
  /**
   * The folder of its go.mod: the same, or one above. Until 2020 there was none, and packages were
   * imported by where they are.
   */
  readonly modFolder: string | undefined;
  /** `6.5840`, or `6.5840/src`: what its packages begin with. */
  readonly name: string;
  /** The folder of its Raft: `raft1` since 2025, `raft` before. */
  readonly raft: string;
  /** The labs that somebody has begun: the course's skeleton holds all of them. */
  readonly labs: readonly Lab[];
  /** Layers of these labs that are as in the skeleton. */
  readonly missing: readonly string[];
}

/** A function that is empty in the skeleton, or has this body, and what is missing then. */
interface Sign {
  readonly file: string;
  readonly name: string;
  readonly body?: string;
  readonly layers: readonly string[];
}

const SIGNS: Readonly<Record<Lab, readonly Sign[]>> = {
  lab1: [
    {
      file: 'mr/coordinator.go',
      name: 'Done',
      body: 'ret:=falsereturnret',
      layers: ['makeCoordinator', 'makeWorker'],
    },
  ],
  lab2: [
    { file: 'kvsrv1/server.go', name: 'Put', layers: ['makeKvServer', 'makeKvClerk'] },
    { file: 'kvsrv1/lock/lock.go', name: 'Acquire', layers: ['makeLock'] },
  ],
  'lab2-2024': [{ file: 'kvsrv/server.go', name: 'Get', layers: ['makeKvServer', 'makeKvClerk'] }],
  lab3: [{ file: 'RAFT/raft.go', name: 'RequestVote', layers: ['makeRaft'] }],
  lab4: [
    {
      file: 'kvraft1/rsm/rsm.go',
      name: 'Submit',
      body: 'returnrpc.ErrWrongLeader,nil',
      layers: ['makeRsm'],
    },
    {
      file: 'kvraft1/server.go',
      name: 'Put',
      layers: ['makeReplicatedKvServer', 'makeReplicatedKvClerk'],
    },
  ],
  'lab4-2024': [
    {
      file: 'kvraft/server.go',
      name: 'Get',
      layers: ['makeReplicatedKvServer', 'makeReplicatedKvClerk'],
    },
  ],
  lab5: [
    {
      file: 'shardkv1/shardgrp/server.go',
      name: 'Put',
      layers: ['makeShardGroup', 'makeShardCtrler', 'makeShardClerk'],
    },
  ],
  'lab5-2024': [
    {
      file: 'shardkv/server.go',
      name: 'Get',
      layers: ['makeShardGroup', 'makeShardCtrler', 'makeShardClerk'],
    },
  ],
};

/** A folder of labs holds at least one of these. */
const FIRST_FILES = ['raft1/raft.go', 'raft/raft.go', 'kvsrv1/server.go', 'mr/coordinator.go'];

/**
 * The module that a folder or a file belongs to, or that a folder holds in `src/`, as the course's
 * repository does.
 * @throws UserCodeError if there is none, or it is not one of the labs
 */
export function findModule(given: string): LabModule {
  if (!existsSync(given)) throw new UserCodeError(`${given}: cannot be read: no such file`);
  // The compiler finds our files by their real paths.
  const start = realpathSync(given);
  const places = [path.join(start, 'src'), ...ancestors(start)];
  const root = places.find((folder) => FIRST_FILES.some((file) => holds(folder, file)));
  const modFolder = (root === undefined ? places : ancestors(root)).find((folder) =>
    holds(folder, 'go.mod'),
  );
  if (modFolder === undefined && (root === undefined || !holds(root, 'raft/raft.go'))) {
    throw new UserCodeError(`${given}: there is no go.mod here, nor in src/ or a folder above`);
  }
  if (root === undefined) {
    throw new UserCodeError(
      `${given}: this module is not one of the labs: it has none of ${FIRST_FILES.join(', ')}`,
    );
  }
  const name = modFolder === undefined ? '6.824' : nameOf(root, modFolder);
  // Some have the folders of two editions, and have written into one of them.
  const rafts = ['raft1', 'raft'].filter((folder) => holds(root, `${folder}/raft.go`));
  const raft = rafts.find((folder) => isBegun(root, folder, SIGNS.lab3[0]!)) ?? rafts[0] ?? 'raft1';
  const signs = Object.entries(SIGNS).flatMap(([lab, own]) =>
    own.map((sign) => ({ ...sign, lab: lab as Lab, isBegun: isBegun(root, raft, sign) })),
  );
  const begun = signs.filter((sign) => sign.isBegun);
  const labs = [...new Set(begun.map(({ lab }) => lab))];
  const present = begun.flatMap(({ layers }) => layers);
  const missing = signs.flatMap(({ layers }) => layers).filter((layer) => !present.includes(layer));
  return { root, modFolder, name, raft, labs, missing };
}

function holds(folder: string, file: string): boolean {
  return existsSync(path.join(folder, file));
}

function nameOf(root: string, modFolder: string): string {
  const file = path.join(modFolder, 'go.mod');
  const name = /^module\s+"?([^\s"]+)/m.exec(readFileSync(file, 'utf8'))?.[1];
  if (name === undefined) throw new UserCodeError(`${file} names no module`);
  return path.posix.join(name, ...path.relative(modFolder, root).split(path.sep));
}

/** Has somebody written something into a function? If it is not there, they have changed it. */
function isBegun(root: string, raft: string, { file, name, body: empty = '' }: Sign): boolean {
  const place = path.join(root, file.replace('RAFT', raft));
  if (!existsSync(place)) return false;
  const text = readFileSync(place, 'utf8').replaceAll('\r\n', '\n');
  const declared = new RegExp(`^func (?:\\([^)]*\\) )?${name}\\(.*\\{\\n((?:.*\\n)*?)\\}`, 'm');
  const body = declared.exec(text)?.[1];
  return body === undefined || body.replace(/\/\/.*|\s/g, '') !== empty;
}

/** `6.5840 of 2026, labs 2, 3`; `6.5840 of 2023, labs 3, 4 (there 2, 3)`. */
export function aboutOf(module: LabModule): string {
  const { name, labs } = module;
  const edition = editionOf(module);
  const numbers = labs.map((lab) => Number(lab.charAt(3)));
  if (numbers.length === 0) return `${name} of ${edition}, no lab begun`;
  // The first lab was the only one before Raft.
  const there = numbers.map((lab) => Math.max(1, lab - 1));
  const isOther = edition < '2024' && numbers.some((lab) => lab > 1);
  const named = `lab${numbers.length > 1 ? 's' : ''} ${numbers.join(', ')}`;
  const renamed = isOther ? ` (there ${there.join(', ')})` : '';
  return `${name} of ${edition}, ${named}${renamed}`;
}

/** The year of the course, as far as its files tell. */
function editionOf({ root, name, raft }: LabModule): string {
  const has = (file: string): boolean => holds(root, file);
  if (raft === 'raft1') {
    const server = path.join(root, 'kvsrv1', 'server.go');
    return has('kvsrv1/server.go') && readFileSync(server, 'utf8').includes('TesterClnt')
      ? '2026'
      : '2025';
  }
  if (has('shardmaster')) return '2020';
  if (has('kvsrv')) return '2024';
  return name.includes('824') ? '2021 or 2022' : '2023';
}

function ancestors(folder: string): string[] {
  const parent = path.dirname(folder);
  return parent === folder ? [folder] : [folder, ...ancestors(parent)];
}

/** All sources of a module in Go, relative to its root, sorted; tests are not among them. */
export function sourcesOf(module: LabModule): string[] {
  return filesOf(module).filter((file) => !file.endsWith('_test.go'));
}

/** The same with tests. */
export function filesOf({ root }: LabModule): string[] {
  return readdirSync(root, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll(path.sep, '/'))
    .filter((file) => file.endsWith('.go'))
    .filter((file) => !/(^|\/)[._]/.test(file))
    .toSorted();
}
