import { expect, test } from 'vitest';
import {
  type AnyModel,
  mutexModel,
  parseHistory,
  registerModel,
} from '../../../porcupine-ts/index.ts';
import type { HistoryLine } from '../define/history.ts';
import { checkHistory } from './check-history.ts';
import type { Check, FinishedRun } from '../define/check.ts';
import { consistent } from './levels.ts';
import { linearizable } from './linearizable.ts';
import { readingOf, withPending } from './run-reading.ts';

const write = { input: { op: 'write', value: 1 }, output: {} };
const stale = { input: { op: 'read' }, output: { value: null } };
const [acquire, release] = [{ input: { op: 'acquire' } }, { input: { op: 'release' } }];
const causal = [registerModel, consistent(registerModel, 'causal')] as const;
const both = [...causal, linearizable(registerModel)] as const;
const lock = [mutexModel, linearizable(mutexModel)] as const;

test.each<[string, string, readonly [AnyModel, ...Check[]], Partial<HistoryLine>[]]>([
  ['a stale read', 'violation', causal, [write, stale]],
  ['a stale read after a restart', 'pass', causal, [write, { ...stale, incarnation: 2 }]],
  ['two checks of one model', 'violation', both, [write, { ...stale, client: 'd' }]],
  ['only acquires without results', 'violation', lock, [acquire, acquire]],
  ['two acquires and a release', 'violation', lock, [acquire, acquire, release]],
])(
  'a run with %s is a %s, and so is its saved history',
  (_, verdict, [model, ...checks], calls) => {
    const lines = calls.map((call, id) => ({
      id,
      client: 'c',
      invoked: 2 * id,
      completed: 2 * id + 1,
      invokedUs: id,
      status: 'ok',
      ...call,
    }));
    const run = { history: lines } as unknown as FinishedRun;
    expect(checks.at(-1)!.judge(run, undefined)?.verdict ?? 'pass').toBe(verdict);

    const reading = readingOf(checks, run)!;
    const saved = parseHistory(
      lines.map((line) => JSON.stringify(line)).join('\n'),
      'jsonl',
      model,
    );
    const request = { model, history: withPending(saved, model, reading), level: reading.level };
    expect(
      checkHistory({ ...request, failed: [], algorithm: 'auto', limits: () => ({}) }).verdict,
    ).toBe(verdict);
  },
);
