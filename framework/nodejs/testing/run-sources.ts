/** Helpers for tests that run programs which are given as text. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll } from 'vitest';
import type { Decisions } from '../../definitions/define/plan.ts';
import { defineScenario } from '../../authoring/index.ts';
import type { RunResult } from '../../definitions/judge/result.ts';
import { makePlan } from '../../harness/run/make-plan.ts';
import { Trace } from '../../../sim/index.ts';
import { runInTest } from '../../../tools/testing/run/node-run-plan.ts';
import { nodeProgram, type NodeProgramOptions } from '../index.ts';

/** Writes files to a temporary folder. Returns a function that gives the path of one of them. */
export function writeSources(files: Readonly<Record<string, string>>): (name: string) => string {
  const folder = mkdtempSync(path.join(tmpdir(), 'faultlab-nodejs-'));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), text);
  }
  return (name) => path.join(folder, name);
}

interface SimulationOptions extends NodeProgramOptions {
  readonly seed?: number;
  /** Default: `main.cjs`. */
  readonly entry?: string;
  /** Default: 20 s. */
  readonly durationMs?: number;
}

type Simulate = (
  parts: readonly string[],
  world?: Partial<Decisions>,
  options?: SimulationOptions,
) => Promise<{ lines: string[]; result: RunResult; labels: Set<string>; trace: Trace }>;

/**
 * Returns a function that runs a program on the nodes `server` and `client`. Each of its
 * `parts` has the arguments for one node, separated by spaces.
 */
export function simulatorOf(file: (name: string) => string): Simulate {
  return async (parts, world = {}, given = {}) => {
    const { seed = 1, entry = 'main.cjs', durationMs = 20_000, ...options } = given;
    const lines: string[] = [];
    const onOutput = (line: string): void => void lines.push(line);
    const trace = new Trace();
    const scenario = defineScenario({
      name: 'programs',
      description: 'runs one or two programs',
      world: { profile: 'steady', ...world },
      setup(t) {
        for (const [i, part] of parts.entries()) {
          const settings = { args: part.split(' '), onOutput, ...options };
          t.addNode(i === 0 ? 'server' : 'client', nodeProgram(file(entry), settings));
        }
      },
      run: (t) => t.sleep(durationMs),
    });
    const plan = makePlan(scenario, String(seed), {});
    // After a failure, `runScenario` would bundle this file, and with it most of the project.
    const { result } = await runInTest(scenario, plan, { repeat: false }, { trace });
    return { lines, result, trace, labels: new Set([...trace].map(({ label }) => label)) };
  };
}
