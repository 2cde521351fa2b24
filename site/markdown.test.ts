import { expect, test } from 'vitest';
import { renderMarkdown } from './markdown.ts';

test.each([
  ['[this test](../examples/a.ts#L3)', 'this test (<code class="long">examples/a.ts</code>)'],
  ['[examples/a.ts](../examples/a.ts)', 'examples/a.ts'],
])('a link to a file outside the site names the file once: %s', (link, expected) => {
  expect(renderMarkdown(link, () => undefined).body.text).toBe(`<p>${expected}</p>\n`);
});
