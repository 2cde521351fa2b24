import { expect, test } from 'vitest';
import { htmlPage } from '../../framework/report/page/node-html-page.ts';
import { writePage } from '../../framework/report/page/page-file.ts';
import { describePages } from './testing/node-pages.ts';

const run = (): Uint8Array => writePage({ kind: 'run', faultlab: '9.9.9', about: {} }, {});

describePages('a page that cannot be shown says why', (pages) => {
  const alertOf = async (html: string): Promise<string> => {
    const page = await pages.open(html);
    const text = await page.getByRole('alert').innerText();
    return text;
  };

  test('if it has no data', async () => {
    const html = htmlPage('x', run()).replace(/<script id="faultlab-data".*?<\/script>/, '');
    expect(await alertOf(html)).toContain('contains no data');
  });

  test('if its data is truncated', async () => {
    const html = htmlPage('x', run());
    const at = html.indexOf('id="faultlab-data"');
    expect(await alertOf(html.slice(0, at + 120))).toMatch(/damaged or truncated/);
  });

  test('if its data is not base64', async () => {
    const html = htmlPage('x', run()).replace(/(;base64">)./, '$1!');
    expect(await alertOf(html)).toContain('not base64');
  });

  test('if a newer Faultlab wrote it', async () => {
    const text = new TextDecoder('latin1').decode(run()).replace('"format":1', '"format":9');
    const newer = Uint8Array.from(text, (char) => char.charCodeAt(0));
    expect(await alertOf(htmlPage('x', newer))).toMatch(/format 9, written by Faultlab 9\.9\.9/);
  });
});
