import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { RunResult } from '../../harness/judge/result.ts';
import type { PlanOverrides } from '../../harness/run/make-plan.ts';
import { Registry } from '../../harness/define/registry.ts';
import { Target } from '../../harness/run/node-target.ts';
import { findToolchain } from '../node-toolchain.ts';
import { loaders, packs, userModules } from '../../scenarios/node-catalogue.ts';

/** Is there a Go to test with? */
export const hasGo: boolean = await findToolchain('.').then(
  () => true,
  () => false,
);

/**
 * The folder that holds whole solutions of the labs, if there is one: the course asks that none are
 * published, so that the repository has stubs alone.
 */
export const solutions: string | undefined = process.env['FAULTLAB_GO_SOLUTIONS'];

/** A server that leads for ever, and two that follow it. */
export const fixedLeader: string = path.join(import.meta.dirname, 'fixed-leader');

/** A key/value server that looks at a key under one lock, and writes it under the next. */
export const unlockedServer: string = path.join(import.meta.dirname, 'unlocked-server');

/** Labs 2, 4 and 5 as they were until 2024; they do not know repetitions, nor survive a crash. */
export const labsOf2024: string = path.join(import.meta.dirname, 'labs-of-2024');

/** A copy of a module, with a text in one of its files replaced. */
export function edited(module: string, file: string, from: string, to: string): string {
  const parts = readFileSync(path.join(module, file), 'utf8').split(from);
  if (parts.length !== 2) throw new Error(`${file}: "${from}" occurs ${parts.length - 1} times`);
  return withFiles(module, { [file]: parts.join(to) });
}

/** A copy of a module, with more files or other ones. */
export function withFiles(module: string, files: Readonly<Record<string, string>>): string {
  const copy = mkdtempSync(path.join(tmpdir(), 'faultlab-go-'));
  cpSync(module, copy, { recursive: true });
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(copy, file)), { recursive: true });
    writeFileSync(path.join(copy, file), text);
  }
  return copy;
}

/** A scenario with code under test, to run seeds of. */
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

/** An edit of the right solution that makes it wrong. */
interface Mistake {
  readonly id: string;
  readonly file: string;
  readonly from: string;
  readonly to: string;
  readonly breaks: string;
}

export function mistakesIn(folder: string): readonly Mistake[] {
  return JSON.parse(readFileSync(path.join(folder, 'mistakes.json'), 'utf8')) as Mistake[];
}
