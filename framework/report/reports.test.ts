/** Tests that JUnit, GitHub and HTML reports stay well-formed, whatever text a run contains. */
import { describe, expect, test } from 'vitest';
import type { RunResult } from '../definitions/judge/result.ts';
import type { SweepHeader } from '../definitions/files/sweep-file.ts';
import { Distribution } from '../harness/sweep/distribution.ts';
import { annotations, limitAnnotations, markdown } from './export/github.ts';
import { junitCase, junitFile, junitSuite } from './export/junit.ts';
import { sweepsPage } from './compare/sweeps-page.ts';
import { summarise } from '../harness/sweep/tally.ts';

const HOSTILE = `</pre><script>alert("1")</script> & ' ]]> \u0000\u001b[31m \uD800 | \`\`\` %0A`;

const bad: RunResult = {
  format: 1,
  scenario: 'a/b',
  seed: '<i>7',
  verdict: 'violation',
  expected: 'pass',
  check: HOSTILE,
  reason: `${HOSTILE}\n::error::no`,
  signature: 'x',
  story: [{ timeUs: 1500, who: 'c<1>', text: HOSTILE, isCulprit: true }],
  digest: '00000000000000aa',
  events: 100,
  simMs: 1.5,
  wallMs: 1234,
  operations: 10,
  messages: 20,
  calls: 20,
  bytes: 900,
  latency: { get: { count: 3, p50: 1, p90: 2, p99: 3, max: 4 } },
  activity: { crashes: 2 },
  probes: {},
  repro: `npx faultlab run a/b --seed '<i>7'`,
};
const { check: _, reason: __, story: ___, ...rest } = bad;
const good: RunResult = { ...rest, seed: '8', verdict: 'pass' };
const probes = [{ name: 'p<', within: 1 }];
const { tooLow } = summarise('a/b', [good], probes, false);
const summary = { ...summarise('a/b', [bad, good], probes, false), tooLow };

describe('JUnit', () => {
  const file = junitFile([junitSuite(summary, [bad, good].map(junitCase))]);

  test('each seed is a test case, and so is a missed probe', () => {
    expect(file).toContain('<testsuite name="a/b" tests="3" failures="2" errors="0" skipped="0"');
    expect(file).toContain('<testcase classname="a/b" name="seed 8" time="1.234"/>');
    expect(file).toContain('name="all seeds"');
    expect(file).toContain('&quot;p&lt;&quot; happened in no run, but should within 1 seed');
  });

  test('a crash is an error', () => {
    const crash = junitSuite(summary, [junitCase({ ...bad, verdict: 'crash' })]);
    expect(crash).toContain('failures="1" errors="1"');
    expect(crash).toContain('<error message=');
  });

  test('markup and forbidden characters from a run are escaped', () => {
    expect(file).not.toMatch(/<script|<\/pre|<i>/);
    // oxlint-disable-next-line no-control-regex -- matching control characters is the purpose
    expect(file).not.toMatch(/[\u0000-\u0008\u000B-\u001F]|\p{Surrogate}/u);
    expect(file.match(/&(?!amp;|lt;|gt;|quot;|#39;)/g)).toBeNull();
  });
});

describe('GitHub', () => {
  test.each([
    [9, []],
    [10, ['::error title=9::']],
    [12, ['::error title=3 more::See the job summary or the log for the rest.']],
  ])('of %i annotations, those that are omitted are reported', (count, rest) => {
    const lines = Array.from({ length: count }, (_, i) => `::error title=${i}::`);

    expect(limitAnnotations(lines)).toEqual([...lines.slice(0, 9), ...rest]);
  });

  test('an annotation is a single line, whatever its text contains', () => {
    const lines = annotations(summary);

    expect(lines).toHaveLength(2);
    for (const line of lines) expect(line).not.toContain('\n');
    expect(lines[0]).toMatch(
      /^::error title=a\/b seed <i>7%3A failed check.*%250A"::<\/pre>.*%0A::error::no%0A1 of 2/,
    );
    expect(lines[1]).toContain(
      '::warning title=a/b is vacuous::[unreached] "p<" happened in no run',
    );
  });

  test('nondeterminism is reported as an error', () => {
    expect(annotations({ ...summary, drift: 'seed 7' })).toContain(
      '::error title=a/b%3A not deterministic::seed 7',
    );
  });

  test('the job summary is a table, and code fences are longer than any in their content', () => {
    const text = markdown([summary]);

    expect(text).toMatch(/^\| a\/b \| VIOLATION \| 2 \| 1 \|/m);
    expect(text).toContain('\\<script\\>');
    expect(text).toMatch(/^````\n<\/pre>/m);
  });
});

describe('the page', () => {
  const header: SweepHeader = {
    format: 1,
    kind: 'sweep',
    faultlab: '<b>',
    scenario: 'a/b',
    target: 'a/b',
    options: ['--set', 'x=<script>'],
    notes: ['../before: a.ts was not taken'],
    settings: '0',
    seeds: '7..14',
    whole: '7..14',
    probes,
    atLeast: {},
  };
  const seen = new Distribution();
  for (const value of [3, 3, 99]) seen.add(value);
  const page = sweepsPage([
    {
      header,
      summary: { ...summary, isBailed: true },
      distributions: new Map([['crashes', seen]]),
      folders: new Map([['<i>7', '.faultlab/a/b/x']]),
      slowest: [{ seed: '<i>7', wallMs: 1234, events: 100 }],
    },
  ]);

  test('shows verdicts, failures with their commands, probes, activity and slow runs', () => {
    const text = page.replaceAll(/<style>.*<\/style>/gs, '').replaceAll(/<[^>]*>|\s+/g, ' ');

    for (const part of [
      'VIOLATION · 1 of 2 seeds failed',
      '(here)',
      'npx faultlab replay .faultlab/a/b/x',
      'p&lt; never 0 of 2 1',
      'crashes 3 .. 99, median 3',
      '1.234 s 100',
      'ran 2 of the seeds 7..14',
      'a.ts was not taken',
      'Stopped early because of --bail.',
    ]) {
      expect(text.replaceAll('&middot;', '·').replaceAll(/ +/g, ' ')).toContain(part);
    }
  });

  function pageWith(changed: Partial<typeof summary>): string {
    const distributions = new Map([['crashes', new Distribution()]]);
    const rest = { header, distributions, folders: new Map(), slowest: [] };
    return sweepsPage([{ ...rest, summary: { ...summary, groups: [], ...changed } }]);
  }

  test('has no activity if no seed has run', () => {
    expect(pageWith({ seeds: 0 })).not.toContain('Activity per seed');
  });

  test('lists the rules that a pass was allowed to break', () => {
    expect(pageWith({ failures: 0, allowed: ['no-result'] })).toContain('allowed: no-result');
  });

  test('escapes all text from a run, and loads no resources', () => {
    expect(page).not.toMatch(/<script|<\/pre><|<i>|<b>(?!crashes)/);
    expect(page).not.toMatch(/(src|href)="(?!#)/);
    expect(page).toContain(`default-src &#39;none&#39;`);
  });
});
