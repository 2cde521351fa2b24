/** Checks valid and bad histories in each layout that the reader accepts, by every way in. */
import { expect, test } from 'vitest';
import { checkHistory } from '../../../framework/definitions/judge/check-history.ts';
import { doubtsIn } from '../../../framework/definitions/judge/history-messages.ts';
import { readHistoryFile } from '../../../framework/definitions/judge/read-history-file.ts';
import { openRecorded } from '../../../porcupine-ts/formats/recorded/recorded-file.ts';
import {
  checkOperations,
  parseHistory,
  registerModel,
  versionedKvModel,
} from '../../../porcupine-ts/index.ts';
import { randomSource } from '../../../porcupine-ts/testing/random-source.ts';
import {
  CONTAINERS,
  type Defect,
  LAYOUTS,
  recordedHistory,
} from '../../../porcupine-ts/testing/recorded-layouts.ts';
import { judgeHistory } from './judge-history.ts';

const SEEDS = 2;
const VERDICTS = { ok: 'pass', illegal: 'violation', unknown: 'unknown' };

/**
 * The layouts whose valid files may be undecided, because `"pending": 1` may be a counter, an
 * omitted value may be a lost result, and a write may take effect despite "connection refused".
 */
const AMBIGUOUS = new Set([
  'a flag as a number',
  'omitted empty values',
  'an error for an absent key',
]);

/** Checks a file as the command and its page do, and compares the library and the matchers. */
function check(text: string): { verdict: string; isWarned: boolean } {
  const reading = { format: 'jsonl', model: versionedKvModel, isChosen: false } as const;
  const {
    model,
    history,
    failed = [],
    warnings = [],
  } = readHistoryFile(openRecorded(text), reading);
  const { verdict } = checkHistory({
    model,
    history,
    failed,
    algorithm: 'auto',
    limits: () => ({}),
  });
  const parsed = parseHistory(text, 'jsonl', registerModel);
  expect(VERDICTS[checkOperations(registerModel, parsed).verdict], `the file\n${text}`).toBe(
    verdict,
  );
  const { isLinearizable, isInconclusive = false } = judgeHistory(parsed, registerModel);
  expect([isLinearizable, isInconclusive]).toEqual([verdict === 'pass', verdict === 'unknown']);
  const doubts = doubtsIn(warnings);
  expect(doubts.filter(({ line }) => line === undefined)).toEqual([]);
  return { verdict, isWarned: doubts.length > 0 };
}

test.each(Object.keys(LAYOUTS))('a file with %s gets no wrong verdict', (name) => {
  const verdicts = new Set<string>();
  for (const [kind, write] of Object.values(CONTAINERS).entries()) {
    for (let seed = kind * SEEDS; seed < (kind + 1) * SEEDS; seed++) {
      for (const defect of ['none', 'stale read', 'lost write'] satisfies Defect[]) {
        const text = write(recordedHistory(randomSource(seed), defect).map(LAYOUTS[name]!));
        if (text === undefined) continue;
        const { verdict, isWarned } = check(text);
        verdicts.add(verdict);
        const allowed =
          defect === 'none'
            ? ['pass', AMBIGUOUS.has(name) && 'unknown']
            : ['violation', 'unknown', isWarned && 'pass'];
        expect(allowed, `${defect}\n${text}`).toContain(verdict);
      }
    }
  }
  expect([...verdicts]).toEqual(expect.arrayContaining(['pass', 'violation']));
});
