import { describe, expect, test } from 'vitest';
import type { Operation } from '../../history/operation.ts';
import { models } from '../../models/index.ts';
import { isCausal, isSequential, type ReadWrite } from '../../testing/level-oracles.ts';
import { isLinearizable } from '../../testing/oracle.ts';
import { type RandomSource, randomSource } from '../../testing/random-source.ts';
import { drawIntervals } from '../../testing/weak-histories.ts';
import { consistencyLevels } from './anomalies.ts';
import { checkConsistency } from './check-consistency.ts';

const HISTORIES = process.env['FAULTLAB_DEEP'] === '1' ? 10_000 : 2500;

/**
 * A randomly generated operation whose result has not been chosen yet. If it is a write, it writes
 * the value `id`, which is usually unique.
 */
interface Draft {
  readonly key: string;
  readonly id: number;
  readonly isWrite: boolean;
  /** For a versioned put, the version that it replaces. */
  readonly version: number;
}

type Call = Pick<ReadWrite, 'input' | 'output' | 'reads' | 'writes'>;

/** Builds an operation whose result reflects the given writes to its key. */
type Builder = (
  draft: Draft,
  seen: readonly Draft[],
  random: RandomSource,
  all: readonly Draft[],
) => Call;

const register: Builder = ({ key, id, isWrite }, seen) => {
  if (isWrite) return { input: { op: 'write', key, value: id }, output: {}, writes: id };
  const reads = seen.slice(-1).map((each) => each.id);
  return { input: { op: 'read', key }, output: { value: reads[0] ?? null }, reads };
};

const BUILDERS: Readonly<Record<string, Builder>> = {
  register,
  'cas-register': (draft, seen, random, all) => {
    if (random.chance(60)) return register(draft, seen, random, all);
    const { key, id, isWrite } = draft;
    const reads = seen.slice(-1).map((each) => each.id);
    const input = { op: 'cas', key, from: reads[0] ?? null, to: id };
    if (!isWrite) return { input: { ...input, to: -1 - id }, output: { ok: false } };
    return { input, output: { ok: true }, reads, writes: id };
  },
  'append-list': ({ key, id, isWrite }, seen) => {
    if (isWrite) return { input: { op: 'append', key, value: id }, output: {}, writes: id };
    const reads = seen.map((each) => each.id);
    return { input: { op: 'read', key }, output: { values: reads }, reads };
  },
  'versioned-kv': ({ key, id, isWrite, version }, seen, random, all) => {
    const input = { op: 'put', key, value: `v${id}`, version };
    if (isWrite) {
      const replaced = all.filter((each) => each.version === version - 1).map((each) => each.id);
      return {
        input,
        output: { err: 'OK' },
        writes: id,
        reads: replaced.length > 1 ? undefined : replaced,
      };
    }
    if (random.chance(20))
      return { input, output: { err: random.chance(80) ? 'ErrVersion' : 'ErrNoKey' } };
    const last = seen.at(-1);
    const output = last && { value: `v${last.id}`, version: last.version + 1, err: 'OK' };
    const missing = { value: '', version: 0, err: 'ErrNoKey' };
    return { input: { op: 'get', key }, output: output ?? missing, reads: last ? [last.id] : [] };
  },
};

/** Draws up to seven operations whose reads see arbitrary writes, usually earlier ones. */
function drawHistory(random: RandomSource, model: string, values: number): ReadWrite[] {
  const size = {
    operations: 4 + random.below(4),
    clients: 2 + random.below(2),
    keys: 1 + random.below(2),
    pending: 8,
  };
  const intervals = drawIntervals(random, size);
  const drafts: Draft[] = [];
  for (const index of intervals.keys()) {
    const key = `k${random.below(size.keys)}`;
    const last = drafts.findLast((each) => each.key === key && each.isWrite)?.version ?? -1;
    const version = Math.max(0, last + (random.chance(85) ? 1 : 0));
    drafts.push({ key, id: index % values, isWrite: random.chance(index < 3 ? 75 : 25), version });
  }
  return intervals.map((interval, index) => {
    const draft = drafts[index]!;
    const isOtherWrite = (each: Draft): boolean =>
      each !== draft && each.isWrite && each.key === draft.key;
    const seen = drafts.filter((each, place) => {
      const isOwn = intervals[place]!.clientId === interval.clientId;
      return isOtherWrite(each) && random.chance(place > index ? 5 : isOwn ? 95 : 55);
    });
    if (random.chance(35)) seen.reverse();
    const call = BUILDERS[model]!(draft, seen, random, drafts.filter(isOtherWrite));
    if (interval.return !== undefined) return { ...interval, ...call, key: draft.key };
    const reads = draft.isWrite ? call.reads : undefined;
    return { ...interval, ...call, key: draft.key, output: undefined, reads };
  });
}

/**
 * Returns true if it is ambiguous which put created a version that another put replaced, because
 * one of the possible creators is pending. The real checker resolves this from the values that gets
 * returned, but the brute-force checker for causal consistency does not. The two may therefore
 * disagree on such a history.
 */
function hasCompetingPendingPuts(history: readonly Operation<unknown, unknown>[]): boolean {
  const puts = history
    .map((each) => ({ ...(each.input as Draft & { op: string }), end: each.return }))
    .filter(({ op }) => op === 'put');
  return puts.some(
    (a) =>
      a.end === undefined &&
      puts.some((b) => b !== a && b.key === a.key && b.version === a.version),
  );
}

describe.each(Object.keys(BUILDERS))('%s', (name) => {
  const model = models[name]!;
  const verdictOf = (holds: boolean): string => (holds ? 'ok' : 'illegal');

  test('with a coarse clock, the weaker levels agree with brute force', () => {
    for (let seed = 0; seed < HISTORIES / 10; seed++) {
      const history = drawHistory(randomSource(seed), name, Infinity).map((one) => ({
        ...one,
        call: one.call >> 3,
        return: one.return && one.return >> 3,
      }));
      if (hasCompetingPendingPuts(history)) continue;
      const { verdicts, reason } = checkConsistency(model, history);
      const expected = {
        sequential: verdictOf(isSequential(model, history)),
        'causal+': verdictOf(isCausal(history, name === 'append-list', true)),
        causal: verdictOf(isCausal(history, name === 'append-list', false)),
      };
      // A level is unknown if it fails in the listed order of a client's calls at one time.
      const calls = new Set(history.map(({ clientId, call }) => `${clientId} ${call}`));
      const isUnsure = reason === 'ambiguous' && calls.size < history.length;
      for (const level of ['sequential', 'causal+', 'causal'] as const) {
        const verdict = isUnsure && verdicts[level] === 'unknown' ? 'ok' : verdicts[level];
        expect(verdict, `${level}, seed ${seed}`).toBe(expected[level]);
      }
    }
  });

  test('every consistency level agrees with brute force', () => {
    const counts = new Map<string, number>();
    for (let seed = 0, checked = 0; checked < HISTORIES; seed++) {
      const history = drawHistory(randomSource(seed), name, Infinity);
      const { verdicts, level } = checkConsistency(model, history);
      expect(verdicts.sequential, `seed ${seed}`).toBe(verdictOf(isSequential(model, history)));
      if (hasCompetingPendingPuts(history)) continue;
      checked++;
      expect(verdicts, `seed ${seed}`).toEqual({
        linearizable: verdictOf(isLinearizable(model, history)),
        sequential: verdicts.sequential,
        'causal+': verdictOf(isCausal(history, name === 'append-list', true)),
        causal: verdictOf(isCausal(history, name === 'append-list', false)),
      });
      const chosen = consistencyLevels[seed % consistencyLevels.length]!;
      expect(checkConsistency(model, history, { level: chosen }).verdict).toBe(verdicts[chosen]);
      counts.set(level, (counts.get(level) ?? 0) + 1);
    }
    // Do not expect `versioned-kv` histories that are causal but not causal+. They are very rare,
    // because version numbers already make all clients agree on the order of a key's puts.
    const levels = consistencyLevels.filter((each) => name !== 'versioned-kv' || each !== 'causal');
    for (const level of [...levels, 'none'])
      expect(counts.get(level), `${level} histories`).toBeGreaterThan(5);
  });

  test('sequential consistency agrees with brute force if values repeat', () => {
    for (let seed = 0; seed < HISTORIES / 4; seed++) {
      const history = drawHistory(randomSource(seed), name, 2);
      const { verdict } = checkConsistency(model, history, { level: 'sequential' });
      expect(verdict, `seed ${seed}`).toBe(verdictOf(isSequential(model, history)));
    }
  });
});
