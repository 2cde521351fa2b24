import { describe, expect, test } from 'vitest';
import type { Figure } from '../../pack/figure.ts';
import { isExpected, measuredCurves, runsOf } from './measured.ts';
import { figurePage } from './page.ts';
import { figureSvg } from './svg.ts';
import { figureCsv, figureText, verdictOf } from './text.ts';

const figure: Figure = {
  name: '1',
  title: 'Requests & more',
  source: 'a test',
  scenario: 'own/one',
  measure: 'requests/s',
  axes: { x: 'clients', y: 'requests/s' },
  vary: 'clients',
  runs: 3,
  curves: [
    { name: 'near', set: { kind: 'a' }, tolerance: 0.1, points: [[1, 100]] },
    {
      name: 'far',
      set: { kind: 'b' },
      tolerance: 0.1,
      points: [
        [1, 100],
        [2, 100],
      ],
    },
  ],
};

test('each point has its own runs if x is a parameter', () => {
  expect(runsOf(figure).map(({ params }) => params)).toEqual([
    { kind: 'a', clients: 1 },
    { kind: 'b', clients: 1 },
    { kind: 'b', clients: 2 },
  ]);
});

test('a curve is within its tolerance if all its points are', () => {
  const [near, far] = measuredCurves(figure, [
    [100, 105, 110],
    [100, 100, 100],
    [150, 150, 150],
  ]);

  expect(near).toMatchObject({ isWithin: true, points: [{ measured: 105, expected: 100 }] });
  expect(near!.worst).toBeCloseTo(0.05);
  expect(far).toMatchObject({ isWithin: false, worst: 0.5 });
});

test('measuring 0 where the paper has 0 is no deviation', () => {
  const curves = [{ name: 'none', set: {}, tolerance: 0, points: [[1, 0]] as const }];

  expect(measuredCurves({ ...figure, curves }, [[0, 0, 0]])).toMatchObject([
    { worst: 0, isWithin: true },
  ]);
  expect(measuredCurves({ ...figure, curves }, [[1, 1, 1]])).toMatchObject([{ isWithin: false }]);
});

describe('confidence intervals', () => {
  test('a mean uses the t distribution', () => {
    const [{ points } = { points: [] }] = measuredCurves(figure, [[105, 110, 115], [1], [1]]);
    const [lo, hi] = points[0]!.between;

    // The interval is the mean of 110, plus or minus t = 4.3 times the standard error 5 / sqrt(3).
    expect([lo, hi].map(Math.round)).toEqual([98, 122]);
  });

  test('a quantile uses ranks', () => {
    const { vary: _, ...rest } = figure;
    const samples = Array.from({ length: 1000 }, (_value, i) => i + 1);
    const curves = [{ name: 'all', set: {}, tolerance: 0.1, points: [[50, 500]] as const }];
    const [all] = measuredCurves({ ...rest, curves }, [samples]);

    expect(all!.points[0]).toMatchObject({ measured: 500, between: [469, 532] });
  });
});

test('a figure is rendered as CSV, SVG and HTML', () => {
  const curves = measuredCurves(figure, [[100], [100], [120]]);

  expect(figureCsv(curves)).toContain('"far",2,120,');
  const svg = figureSvg(figure, curves);
  expect(svg).toContain('<title>Requests &amp; more</title>');
  expect(svg.match(/<polyline/g)).toHaveLength(2);
  // Each of the three points has a dot and a ring, and so does the legend.
  expect(svg.match(/<circle class="dot"/g)).toHaveLength(4);
  expect(svg.match(/<circle class="reference"/g)).toHaveLength(4);
  expect(figurePage(figure, curves)).toContain('<svg xmlns="http://www.w3.org/2000/svg"');
});

test('a page says which points are not checked', () => {
  const curve = { ...figure.curves[1]!, tolerance: 0, judged: [1] };
  const partly = { ...figure, curves: [curve] };
  const page = figurePage(partly, measuredCurves(partly, [[100], [500]]));

  expect(page).toContain('equal to the paper</span> at 1; the other points are not checked');
  expect(page).toContain('+400.0 % (not checked)');
});

test('the worst deviation includes the points that are not checked', () => {
  const partly = { ...figure, curves: [{ ...figure.curves[1]!, judged: [1] }] };
  const [curve] = measuredCurves(partly, [[100], [500]]);

  expect(curve).toMatchObject({ worst: 4, isWithin: true });
  expect(verdictOf(curve!)).toMatch(/\+400\.0 %.* at 1; no other point is checked/);
});

test('a curve that misses the paper is guarded by its recorded values', () => {
  const recorded = [[1, 100] as const, [2, 200] as const];
  const known = {
    ...figure,
    runs: 1,
    curves: [{ ...figure.curves[1]!, recorded, mismatch: 'a reason' }],
  };
  const [same] = measuredCurves(known, [[100], [201]]);
  const [flat] = measuredCurves(known, [[100], [100]]);

  expect([same!.isWithin, isExpected(same!), isExpected(flat!)]).toEqual([false, true, false]);
  expect(verdictOf(same!)).toMatch(/outside 10\.0 %.*does not match.*a reason/);
  expect(verdictOf(flat!)).toContain('differs from the recorded curve');
});

test('a flat line that meets the tolerance is pointed out, and differs from the record', () => {
  const points = [[1, 100] as const, [2, 104] as const];
  const weak = { ...figure, runs: 1, curves: [{ ...figure.curves[1]!, points, recorded: points }] };
  const same = measuredCurves(weak, [[100], [104]]);
  const [flat] = measuredCurves(weak, [[102], [102]]);
  const [otherSeeds] = measuredCurves(weak, [
    [101, 103],
    [101, 103],
  ]);

  expect([same[0]!, flat!, otherSeeds!].map(isExpected)).toEqual([true, false, true]);
  expect(flat!.isWithin).toBe(true);
  expect(figureText(weak, same, false)).toContain('a flat line would also meet');
  expect(figurePage(weak, same)).toContain('a flat line would also meet');
  expect(figureText(figure, measuredCurves(figure, [[1], [1], [1]]), false)).not.toContain('flat');
});

test('a curve is wider where another one covers it', () => {
  const twins = { ...figure, curves: ['a', 'b'].map((name) => ({ ...figure.curves[1]!, name })) };
  const svgOf = (last: number): string =>
    figureSvg(twins, measuredCurves(twins, [[100], [100], [100], [last]]));

  expect(svgOf(100)).toContain('stroke-width="5.5"');
  expect(svgOf(50)).not.toContain('stroke-width="5.5"');
});

test('a figure with more curves than colours gets a second plot', () => {
  const curves = Array.from({ length: 7 }, (_, i) => ({ ...figure.curves[0]!, name: `c${i}` }));
  const many = { ...figure, curves };
  const svg = figureSvg(
    many,
    measuredCurves(
      many,
      curves.map(() => [100]),
    ),
  );

  expect(svg.match(/>clients</g)).toHaveLength(2);
  expect(svg.match(/<polyline/g)).toHaveLength(7);
});

test('a distribution is drawn cumulatively, in each panel that lists it', () => {
  const points = [
    [10, 10],
    [90, 90],
  ] as const;
  const curves = ['a', 'b'].map((name) => ({ name, set: {}, tolerance: 0.1, points }));
  const panels = [
    { title: 'both', curves: ['a', 'b'] },
    { title: 'one', curves: ['b'] },
  ];
  const split = { ...figure, vary: undefined, curves, panels };
  const samples = Array.from({ length: 100 }, (_, i) => i + 1);
  const svg = figureSvg(split, measuredCurves(split, [samples, samples.map((each) => 2 * each)]));
  const lines = Array.from(svg.matchAll(/<polyline points="(.+?)"/g), ([, text = '']) =>
    text.split(/[ ,]/).map(Number),
  );

  expect(lines).toHaveLength(3);
  // Larger samples move a curve to the right, and leave the height of its percentiles unchanged.
  const [[, , x = 0, y] = [], [, , slowX, slowY] = []] = lines;
  expect(slowX).toBeGreaterThan(x);
  expect(slowY).toBe(y);
});
