import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Rules } from '../core/rules.ts';
import { paperRules } from '../testing/paper-rules.ts';
import { runTranscript } from '../testing/transcript.ts';

const COMPLETENESS = "a leader's log contains all committed entries (Leader Completeness)";

const folder = import.meta.dirname;
const files = fs.readdirSync(folder).filter((name) => name.endsWith('.txt'));

function read(name: string): string {
  return fs.readFileSync(path.join(folder, name), 'utf8');
}

/** To update the expected output, run `npm run refresh -- transcripts`. */
describe('the transcript', () => {
  test.each(files)('%s', async (name) => {
    const output = runTranscript(read(name));
    expect(output.match(/VIOLATES.*/)?.[0]).toBeUndefined();
    await expect(output).toMatchFileSnapshot(path.join(folder, name));
  });
});

/**
 * Bugs to inject. Each has the name of a transcript, the protocol rules that it overrides, and the
 * safety violation that running the transcript must then report.
 */
const wrong: [name: string, change: Partial<Rules>, violation: string][] = [
  [
    'figure-8-d.txt',
    {
      // Commit whatever three of the five servers have, without checking the term.
      leaderCommitIndex: ({ progress }) =>
        progress.map(({ matchIndex }) => matchIndex).toSorted((a, b) => b - a)[2]!,
    },
    `${COMPLETENESS}: n4 leads in term 5 without entry 2/2`,
  ],
  ['leader-completeness.txt', { isUpToDate: () => true }, `${COMPLETENESS}: n2`],
  ['stale-reply.txt', { isCurrentReply: () => true }, COMPLETENESS],
  ['snapshot-stale.txt', { acceptsSnapshot: () => true }, 'Monotony: commitIndex of n2'],
  ['snapshot-retained-suffix.txt', { retainsSuffix: () => false }, `${COMPLETENESS}: n1`],
  [
    'snapshot-conflicting-log.txt',
    { retainsSuffix: () => true },
    'logs that share an entry are identical up to that entry (Log Matching)',
  ],
  [
    'split-vote.txt',
    { mayGrantVote: () => true },
    'at most one leader is elected per term (Election Safety)',
  ],
];

describe('with a wrong rule there is a violation in', () => {
  test.each(wrong)('%s', (name, change, violation) => {
    const lines = runTranscript(read(name), { ...paperRules, ...change }).split('\n');
    expect(lines.at(-2)).toContain(`VIOLATES ${violation}`);
  });
});

describe('an invalid transcript is rejected with its line number', () => {
  const cases: [text: string, problem: string][] = [
    ['servers 1\nnonsense\n', 'line 2: cannot parse the header line "nonsense"'],
    ['servers 1\nn1 log 1\n', 'line 2: cannot parse the header line "n1 log 1"'],
    ['servers 1\nn0 lug 1\n', 'line 2: expected "log", "term" or "vote" after the server name'],
    ['servers 1\n\n> n1 crashes\n', 'line 3: there is no server n1'],
    ['servers 1\n> n0 dances\n', 'line 2: unknown server input "dances"'],
    ['servers 1\n> v1 arrives\n', 'line 2: no message named "v1"'],
    ['servers 2\n> n0 ElectionTimeout\n> v1 flies\n', 'line 3: unknown message input "flies"'],
    ['servers 2\n> n0 ElectionTimeout\n> v1 answered\n', 'line 3: v1 has no reply yet'],
    [
      'servers 2\n> n0 ElectionTimeout\n> v1 lost\n> v1 lost\n',
      'line 4: n0 has already received the outcome of v1',
    ],
    [
      'servers 2\n> n0 ElectionTimeout\n> n0 crashes\n> v1 lost\n',
      'line 4: n0 has crashed since it sent v1',
    ],
    ['servers 1\n> state\nnonsense\n', 'line 3: cannot parse "nonsense"'],
  ];
  test.each(cases)('%j', (text, problem) => {
    expect(() => runTranscript(text)).toThrow(problem);
  });
});
