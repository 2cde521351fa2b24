import { describe, expect, test } from 'vitest';
import type { LessonStep, Shown } from '../harness/live/lesson.ts';
import type { RunSpec } from '../harness/live/run-spec.ts';
import { Registry } from '../harness/define/registry.ts';
import { executeSpec, type SpecOutcome } from '../harness/live/execute-spec.ts';
import { nodeHost } from '../harness/run/node-host.ts';
import { Trace } from '../sim/index.ts';
import { packs } from './catalogue.ts';

const registry = new Registry(packs);
const platform = { host: nodeHost(), clockMs: () => 0 };

const steps = packs.flatMap(({ lessons = [] }) =>
  lessons.flatMap(({ name, run, steps: all }) =>
    all.map((step): [string, string, RunSpec, LessonStep] => {
      return [name, step.act, { ...run, ...step.change }, step];
    }),
  ),
);

/**
 * Returns true if a node had the given state by `byMs`. Fields persist until they are overwritten.
 */
function hasShown({ report }: SpecOutcome, { node, fields, byMs }: Shown): boolean {
  let state: Readonly<Record<string, unknown>> = {};
  for (const record of Trace.from(report.trace)) {
    if (record.timeUs > byMs * 1000) return false;
    if (record.kind !== 'state' || record.node !== node) continue;
    state = { ...state, ...(record.payload as object) };
    if (Object.entries(fields).every(([name, value]) => state[name] === value)) return true;
  }
  return false;
}

describe('what a lesson says comes true', () => {
  test.each(steps)('%s: %s', async (_lesson, _act, wish, { reason, shows = [], windowMs }) => {
    const run = await executeSpec(registry, wish, 'picture', platform);
    const { result } = run.report;
    const { simMs } = result;
    expect(run.remarks).toEqual([]);
    expect(result.verdict).toBe(reason === undefined ? 'pass' : 'violation');
    expect(result.reason ?? '').toContain(reason ?? '');
    expect(shows.filter((shown) => !hasShown(run, shown))).toEqual([]);
    if (windowMs !== undefined) expect(windowMs[0]).toBeLessThan(simMs);
  });
});
