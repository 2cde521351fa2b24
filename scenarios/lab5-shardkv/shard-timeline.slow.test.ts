import { describe, expect, test } from 'vitest';
import type { ShardView } from '../../shardkv/index.ts';
import { packs } from '../catalogue.ts';
import type { JsonObject } from '../../framework/definitions/define/plan.ts';
import { Registry } from '../../framework/pack/registry.ts';
import type { Span } from '../../framework/definitions/define/span.ts';
import { timelineText } from '../../framework/report/text/timeline.ts';
import { makePlan } from '../../framework/harness/run/make-plan.ts';
import { nodeHost } from '../../framework/harness/run/node-host.ts';
import { runPlan, type Run } from '../../framework/harness/run/run-plan.ts';
import { ShardTimeline } from './shard-timeline.ts';

const registry = new Registry(packs);

function runOf(name: string, params: JsonObject = {}): Promise<Run> {
  const scenario = registry.scenario(name);
  return runPlan(scenario, makePlan(scenario, '1', { params }), { host: nodeHost() });
}

/** A fixture that feeds shard changes to a timeline, one per second. */
class TimelineFixture {
  readonly spans: Span[] = [];
  private readonly timeline: ShardTimeline;
  private nowMs = 0;

  constructor(shards: number) {
    const beginSpan = (span: Omit<Span, 'fromMs' | 'toMs'>): (() => void) => {
      const open = { ...span, fromMs: this.nowMs, toMs: Infinity };
      this.spans.push(open);
      return () => void (open.toMs = this.nowMs);
    };
    this.timeline = new ShardTimeline({ beginSpan }, shards);
  }

  tell(gid: number, shard: number, now: ShardView, before?: ShardView): this {
    this.timeline.changed(gid, shard, now, before);
    this.nowMs += 1000;
    return this;
  }

  row(row: string): readonly (readonly unknown[])[] {
    const own = this.spans.filter((span) => span.row === row);
    return own.map(({ mark, label, fromMs, toMs }) => [mark + (label ?? ''), fromMs, toMs]);
  }
}

const served = (num: number): ShardView => ({ status: 'serving', num });
const frozen = (num: number): ShardView => ({ status: 'frozen', num });
const absent = (num: number): ShardView => ({ status: 'absent', num });

describe('a move', () => {
  test('is drawn as the old owner, the time in transit and the new owner', () => {
    const told = new TimelineFixture(1)
      .tell(1, 0, served(1))
      .tell(1, 0, frozen(2), served(1))
      .tell(12, 0, served(2), absent(0))
      .tell(1, 0, absent(2), frozen(2));

    expect(told.row('shard 0')).toEqual([
      ['1', 0, 1000],
      ['~', 1000, 2000],
      ['c', 2000, Infinity],
    ]);
    expect(told.row('config')).toEqual([
      ['|1', 0, 1000],
      ['|2', 1000, Infinity],
    ]);
  });

  test('that loses the shard leaves the row empty', () => {
    const told = new TimelineFixture(1)
      .tell(1, 0, served(1))
      .tell(1, 0, frozen(2), served(1))
      .tell(1, 0, absent(2), frozen(2));

    expect(told.row('shard 0')).toEqual([
      ['1', 0, 1000],
      ['~', 1000, 2000],
    ]);
  });

  test('appears in the rows of its groups if there are many shards', () => {
    const told = new TimelineFixture(1000)
      .tell(1, 0, served(1))
      .tell(1, 1, served(1))
      .tell(1, 0, frozen(2), served(1))
      .tell(2, 0, served(2), absent(0))
      .tell(1, 0, absent(2), frozen(2))
      .tell(1, 1, frozen(3), served(1))
      .tell(1, 1, absent(3), frozen(3));

    expect(told.row('group 1')).toEqual([
      ['s', 0, 2000],
      ['~', 2000, 4000],
      ['s', 4000, 5000],
      ['~', 5000, 6000],
    ]);
    expect(told.row('group 2')).toEqual([['s', 3000, Infinity]]);
  });
});

test('each shard has one owner at a time, and is in transit between owners', async () => {
  const { spans, result } = await runOf('shardkv/chaos-3');
  const shards = [...new Set(spans.map(({ row }) => row))].filter((row) => row !== 'config');
  expect(shards.toSorted()).toEqual(Array.from({ length: 12 }, (_, i) => `shard ${i}`).toSorted());
  let moves = 0;
  for (const row of shards) {
    const own = spans.filter((span) => span.row === row);
    expect(own.at(-1)!.toMs).toBe(result.simMs);
    for (const [i, span] of own.entries()) {
      if (i > 0) expect(span.fromMs).toBe(own[i - 1]!.toMs);
      if (span.mark === '~') expect(own[i + 1]?.mark).toMatch(/^[123]$/);
      else if (i > 0) moves++;
    }
  }
  const nums = spans.filter(({ row }) => row === 'config').map(({ label }) => Number(label));

  expect(moves).toBe(result.activity['shards moved']);
  expect(nums).toEqual(nums.toSorted((a, b) => a - b));
  expect(nums.length).toBeGreaterThan(10);
});

test('the text timeline shows the owner of each shard below the configurations', () => {
  const { spans } = new TimelineFixture(2)
    .tell(1, 0, served(1))
    .tell(1, 1, served(1))
    .tell(1, 1, frozen(2), served(1))
    .tell(2, 1, served(2), absent(0))
    .tell(1, 0, frozen(3), served(1))
    .tell(2, 0, served(3), absent(0));
  const ended = spans.map((span) => ({ ...span, toMs: Math.min(span.toMs, 6000) }));

  expect(timelineText(ended, 35)).toMatchInlineSnapshot(`
    "  config   |1      |2      |3      
      shard 0  1111111111111111~~~~2222
      shard 1  ....1111~~~~222222222222
      1 group 1   2 group 2
      | configuration   ~ in transit
      . not started
      (6.000 s in 24 columns)"
  `);
});
