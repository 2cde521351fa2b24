import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { RunResult } from '../../harness/judge/result.ts';
import type { PlanOverrides } from '../../harness/run/make-plan.ts';
import { Registry } from '../../harness/define/registry.ts';
import { Target } from '../../harness/run/node-target.ts';
import { findToolchain } from '../build/node-toolchain.ts';
import { loaders, packs, userModules } from '../../scenarios/node-catalogue.ts';
import { temporaryFolder } from './node-temporary.ts';

/** True if a supported Go is installed. */
export const hasGo: boolean = await findToolchain('.').then(
  () => true,
  () => false,
);

/**
 * The folder with complete solutions of the labs, if one is configured. The course asks that
 * solutions are not published, so the repository contains only stubs.
 */
export const solutions: string | undefined = process.env['FAULTLAB_GO_SOLUTIONS'];

/** A stub of Raft in which server 0 is always the leader. */
export const fixedLeader: string = path.join(import.meta.dirname, 'fixed-leader');

/** A key/value server that releases its lock between reading a key and writing it. */
export const unlockedServer: string = path.join(import.meta.dirname, 'unlocked-server');

/** Stubs of labs 2, 4 and 5 of 2024. They do not detect duplicates or survive crashes. */
export const labsOf2024: string = path.join(import.meta.dirname, 'labs-of-2024');

/** Returns a copy of a module in which one string in one file is replaced. */
export function edited(module: string, file: string, from: string, to: string): string {
  const parts = readFileSync(path.join(module, file), 'utf8').split(from);
  if (parts.length !== 2) throw new Error(`${file}: "${from}" occurs ${parts.length - 1} times`);
  return withFiles(module, { [file]: parts.join(to) });
}

/** Returns a copy of a module with files added or replaced. */
export function withFiles(module: string, files: Readonly<Record<string, string>>): string {
  const copy = temporaryFolder();
  cpSync(module, copy, { recursive: true });
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(copy, file)), { recursive: true });
    writeFileSync(path.join(copy, file), text);
  }
  return copy;
}

/** Opens a scenario with a Go module as the code under test. */
export function open(
  impl: string,
  scenario: string,
  overrides: PlanOverrides = {},
): Promise<Target> {
  const spec = { scenario, impl, overrides };
  return Target.open(new Registry(packs), spec, userModules, loaders);
}

export async function run(
  impl: string,
  scenario: string,
  overrides?: PlanOverrides,
): Promise<RunResult> {
  const target = await open(impl, scenario, overrides);
  return (await target.run({ from: { seed: '1' }, isTraced: false })).result;
}

/** An edit that introduces a bug into the correct solution. */
interface KnownBug {
  readonly id: string;
  readonly file: string;
  readonly from: string;
  readonly to: string;
  readonly breaks: string;
}

export function mistakesIn(folder: string): readonly KnownBug[] {
  return JSON.parse(readFileSync(path.join(folder, 'mistakes.json'), 'utf8')) as KnownBug[];
}

/** A module of 2021 with test files of its own. It has typical bugs, and implements no lab. */
export const courseTests: string = path.join(import.meta.dirname, 'course-tests');

/** A module of 2026 whose tests start server processes. The servers misbehave on request. */
export const processTests: string = path.join(import.meta.dirname, 'processes');

/**
 * Returns a module with a test that can be traced, and a Raft whose leader commits a command as
 * soon as it gets it. It needs {@link solutions}.
 */
export function tracedModule(): string {
  const append = 'rf.log = append(rf.log, Entry{rf.term, command})';
  const bug = `${append}; rf.commit(rf.last()); os.Stdout.WriteString("a line of my own\\n")`;
  const wrong = edited(path.join(solutions!, 'right'), 'raft1/raft.go', append, bug);
  const module = edited(wrong, 'raft1/raft.go', '"sync"', '"sync"; "os"');
  rmSync(path.join(module, 'labrpc'), { recursive: true });
  cpSync(path.join(import.meta.dirname, 'traced'), module, { recursive: true });
  // Without the type that marks the edition of 2026, the tests run in one process.
  for (const folder of ['kvsrv1', 'kvraft1', 'shardkv1', 'tester1']) {
    rmSync(path.join(module, folder), { recursive: true });
  }
  const tester = path.join(import.meta.dirname, 'native/tester1');
  cpSync(tester, path.join(module, 'tester1'), { recursive: true });
  return module;
}
