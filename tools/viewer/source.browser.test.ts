import { expect, test } from 'vitest';
import type { RecordedEvent, Recording } from '../../framework/definitions/recording/recording.ts';
import { problemsIn, RULES } from './testing/node-axe.ts';
import { describePages } from './testing/node-pages.ts';
import { reportOf } from './testing/recorded.ts';
import { htmlOf } from './testing/views.ts';

const MARKUP = '<img src=x>';

/** Returns an event whose only step has the event's number as its ID. */
function increment(event: number, old: string, value: string, from?: number): RecordedEvent {
  const name = 'this.count';
  const links = { id: event, reads: [{ name, value: old, from }], writes: [{ name, old, value }] };
  return { event, steps: [[1, old, value]], dependencies: [links] };
}

const recording: Recording = {
  files: [
    { path: 'shop.js', text: `// ${MARKUP}\r\nif (isNew)\r\n  this.count += 1;\r\n` },
    { path: 'shop.test.js', text: 'await order();' },
  ],
  sites: [
    { kind: 'condition', file: 0, line: 2, within: 'add', text: 'isNew' },
    { kind: 'assignment', file: 0, line: 3, within: 'add', text: '', target: 'this.count' },
    { kind: 'wait', file: 1, line: 1, within: 'run', text: 'await order()' },
  ],
  events: [
    { event: 1, steps: [[2]] },
    increment(2, '0', '1'),
    { event: 3, steps: [[0, 'false']] },
    increment(4, '1', MARKUP, 2),
  ],
};

/** Returns the page of a run that fails in event 4, at the second segment of an HTTP request. */
function html(): string {
  const message = { from: 'tester', to: 'shop', label: 'tcp' };
  const [head, rest] = [
    'POST /orders HTTP/1.1\r\nidempotency-k',
    'ey: ann-1\r\n\r\n{"item":7}',
  ].map((data, seq) => ({ ...message, n: seq, payload: { data, seq, socket: 'a' } }));
  const report = reportOf([
    { event: 1, node: 'tester' },
    { event: 1, node: 'tester', kind: 'send', ...head },
    { event: 1, node: 'tester', kind: 'send', ...rest },
    { event: 2, node: 'shop' },
    { event: 3, node: 'shop', cause: 1, kind: 'message', ...head },
    { event: 4, node: 'shop', cause: 1, kind: 'message', ...rest },
  ]);
  const failure = { verdict: 'violation', check: 'once', reason: 'twice', event: 4 } as const;
  return htmlOf({
    ...report,
    recording,
    result: { ...report.result, ...failure, subject: { field: 'count' } },
  });
}

describePages('the source pane', (pages) => {
  test('leads from the story to a line, its values, its events and a last change', async () => {
    const page = await pages.open(html());
    const text = (selector: string) => expect.poll(() => page.locator(selector).innerText());

    await text('.source-line.has-run').toMatch(/this\.count \+= 1;\s*count: 1 -> <img src=x>/);
    await text('.changes').toMatch(/this\.count\s+1 -> <img src=x>/);
    await text('.source').toContain(`// ${MARKUP}`);
    await text('.why').toContain('Click an underlined value');
    expect(await page.getByRole('tab').allInnerTexts()).toContain('State');
    expect(await page.locator('img').count()).toBe(0);
    expect(await problemsIn(page, { rules: RULES.light })).toEqual([]);

    await page.locator('.source').getByTitle('Why count = 1?').click();
    await text('.where').toContain('event 2 ');
    await text('.why').toMatch(/Why count = 1\?[^]*origin not recorded/);
    await page.getByRole('list', { name: 'Trail' }).getByRole('button').first().click();
    await text('.where').toContain('event 4 ');

    await page.getByRole('button', { name: 'More controls' }).click();
    await page.locator('#search').fill('#3');
    await page.getByRole('region', { name: 'Search results' }).getByRole('button').click();
    await page.getByRole('tab', { name: 'State' }).click();
    await page.locator('.state-tree').getByTitle('by shop.js:3').click();
    await text('.where').toContain('event 2 ');
    await text('.source-line.is-selected').toContain('0 -> 1');

    await page.locator('.source-line', { hasText: 'isNew' }).click();
    await page.getByRole('region', { name: 'Events of the line' }).getByText('false').click();
    await text('.where').toContain('event 3 ');

    await page.getByRole('tab', { name: 'Event' }).click();
    await text('.http').toMatch(/2 segments\s+idempotency-key\s+ann-1\s+Body\s+item\s+7/);
    await page.getByRole('tab', { name: 'Test' }).click();
    await page.getByRole('tabpanel').getByText('await order();').click();
    await text('.source-line.is-selected').toMatch(/await order\(\);\s*\(waits\)/);
  });
});
