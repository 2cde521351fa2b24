import { describe, expect, test } from 'vitest';
import { packs } from '../scenarios/catalogue.ts';
import { measureFigure } from './testing/measure-figure.ts';
import { testFiguresBreak } from './testing/system-tests.ts';
import { isExpected } from '../framework/report/figure/measured.ts';

const packsWithFigures = packs.filter(({ figures = [] }) => figures.length > 0);

describe.each(packsWithFigures.map((pack) => [pack.name, pack] as const))('%s', (_, pack) => {
  test.each(pack.figures!.map((figure) => [figure.name, figure] as const))(
    'every curve of figure %s is within its tolerance, or as recorded',
    async (_, figure) => {
      const curves = await measureFigure(pack, figure);

      expect(curves.filter((curve) => !isExpected(curve))).toEqual([]);
    },
  );

  testFiguresBreak(pack);
});
