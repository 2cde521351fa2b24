import { expect, test } from 'vitest';
import { packageFile } from '../../../framework/common/node-package-file.ts';
import { withTempFolder } from '../measure.ts';
import { PROGRAMS } from './causes.ts';
import { withHarmlessChanges, withOriginalName } from './harmless.ts';
import { firstFinding, runPlanted } from './reports.ts';

// The changes are written for the files of this repository, and not for a user's Go solution.
const all = PROGRAMS.filter(({ folder }) => /^(examples|tools\/go\/)/.test(folder)).flatMap(
  (program) => program.bugs.map((bug) => [`${program.file} ${bug[0]}`, program, bug] as const),
);

const cases =
  process.env['FAULTLAB_DEEP'] === '1'
    ? all
    : all.filter(([title]) => title === 'deposits.ts counts a retry');

/** One bug floods the network, and each of its two reports takes several minutes. */
const SLOW = { timeout: 1_800_000 };

test.each(cases)(
  'a log, a counter and a rename change no finding: %s',
  SLOW,
  async (_, program, bug) => {
    const reportWith = (change?: (source: string) => string): Promise<string> =>
      withTempFolder((cwd) => {
        const { report } = runPlanted(packageFile('cli/faultlab.js'), program, bug, cwd, change);
        expect(report).toBeDefined();
        return withOriginalName(program.file, firstFinding(report!));
      });

    expect(await reportWith((source) => withHarmlessChanges(program.file, source))).toBe(
      await reportWith(),
    );
  },
);
