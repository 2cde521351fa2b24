/** Runs the regressions that the user of a clone has saved with `shrink --save`. */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { regressionFiles } from '../../framework/report/store/node-find-regressions.ts';

const files = existsSync('regressions') ? regressionFiles('regressions') : [];

describe.skipIf(files.length === 0)('a fixed bug stays fixed', () => {
  test.for(files)('%s', async (file, { skip }) => {
    const saved = JSON.parse(readFileSync(file, 'utf8')) as object;
    skip('test' in saved, 'the property test that has saved this file replays it');
    const { testRegressions } = await import('faultlab/testing');

    expect(await testRegressions(file)).toMatchObject({ regressions: 1 });
  });
});
