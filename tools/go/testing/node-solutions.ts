import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { copyPath } from '../../../framework/common/node-copy.ts';
import { explain, type ExplainedRun } from '../../../framework/explain/code/explain.ts';
import { failureTimelineLines } from '../../../framework/report/text/failure-timeline.ts';
import { explanationLines } from '../../../framework/report/text/explanation.ts';
import { Trace } from '../../../sim/index.ts';
import type { RunResult } from '../../../framework/definitions/judge/result.ts';
import type { CommandOverrides } from '../../../framework/harness/run/make-plan.ts';
import { Registry } from '../../../framework/pack/registry.ts';
import { Fixture } from '../../../framework/loader/load/node-fixture.ts';
import { findToolchain } from '../build/node-toolchain.ts';
import { loaders, packs, userModules } from '../../../scenarios/node-catalogue.ts';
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
  copyPath(module, copy);
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(copy, file)), { recursive: true });
    writeFileSync(path.join(copy, file), text);
  }
  return copy;
}

/** Returns a copy of a module in Go 1.27, with a function `checkLanguage` in its package raft1. */
export function withNewLanguage(module: string): string {
  const read = (file: string): [string, string] => [
    file,
    readFileSync(path.join(import.meta.dirname, 'language', file), 'utf8'),
  ];
  return withFiles(module, Object.fromEntries(['go.mod', 'raft1/language.go'].map(read)));
}

/** Opens a scenario with a Go module as the code under test. */
export function open(
  impl: string,
  scenario: string,
  overrides: CommandOverrides = {},
): Promise<Fixture> {
  const spec = { scenario, impl, overrides };
  return Fixture.open(new Registry(packs), spec, userModules, loaders);
}

export async function run(
  impl: string,
  scenario: string,
  overrides?: CommandOverrides,
  seed: string = '1',
): Promise<RunResult> {
  const fixture = await open(impl, scenario, overrides);
  return (await fixture.run({ from: { seed }, isTraced: false })).result;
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

/** Returns a module with a test that can be traced, and a stub of Raft that skips an index. */
export function tracedModule(): string {
  const read = (file: string): string => readFileSync(path.join(import.meta.dirname, file), 'utf8');
  return withFiles(path.join(import.meta.dirname, 'traced'), {
    'tester1/tester.go': read('native/tester1/tester.go'),
    'raftapi/raftapi.go': read('fixed-leader/raftapi/raftapi.go'),
  });
}

/** Returns the explanation of a failing seed. Throws if the recording changes the run. */
export async function explained(fixture: Fixture, seed: string = '1'): Promise<string> {
  const plain = await fixture.run({ from: { seed }, isTraced: false });
  const recordsFrom = plain.result.events - 4000;
  const report = await fixture.run({
    from: { seed },
    isTraced: true,
    isRecorded: true,
    recordsFrom,
  });
  if (report.result.digest !== plain.result.digest) throw new Error('recording changed the run');
  return explanationText({ ...report, trace: Trace.from(report.trace) });
}

export function explanationText(failed: ExplainedRun & { readonly trace: Trace }): string {
  const timeline = failureTimelineLines({ ...failed, trace: failed.trace.toColumns() }, 400);
  const code = explanationLines(explain(failed), 400, Infinity);
  return stripVTControlCharacters([...timeline, ...code].join('\n'));
}
