import type { Locator } from 'playwright-core';
import { expect } from 'vitest';

/** Matches an excerpt, from its heading to its callers. A page shows that in another form. */
const EXCERPT =
  /^ {3}\S+:\d+\b.*, on .*\n(?:(?!.* \|).+\n)*(?:.* \|.*\n)+(?: +called from .*\n)*/gm;

const oneLine = (text: string): string => text.replaceAll(/\s+/g, ' ').trim();

/**
 * Checks that a page and a terminal have the same parts between a failure's headline and its
 * timeline.
 * @param card the element that has the page's report
 */
export async function expectSameParts(card: Locator, report: string): Promise<void> {
  const [, body = ''] = /^(?:VIOLATION|CRASH) .*\n([^]*?)^ +time +event /m.exec(report) ?? [];
  const paragraphs = (await card.locator('.paragraphs > p').allInnerTexts()).map(oneLine);
  expect(paragraphs).not.toEqual([]);
  // Only a page has a limit on its size.
  const shared = paragraphs.filter((text) => !text.startsWith('Note: to limit its size'));
  for (const text of shared) expect(oneLine(body)).toContain(text);

  const shown = oneLine((await card.textContent())!);
  const lines = body.replaceAll(EXCERPT, '').split('\n').map(oneLine);
  // A page words the failed check in its own heading.
  const parts = lines.filter((line) => !line.startsWith('failed check: '));
  for (const line of parts) expect(shown).toContain(line);
}
