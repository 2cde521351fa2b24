/** Checks the charts in the docs against the saved measurements. UPDATE_DOCS=1 rewrites them. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { packageFile } from '../../framework/common/node-package-file.ts';
import { figureSvg } from '../../framework/report/figure/svg.ts';
import { signed } from '../../framework/report/figure/text.ts';
import { figureId, type MeasuredFigure } from './figures.ts';
import { measuredFigures } from './node-figures.ts';
import { admitsFlatLine, UNEXPLAINED } from '../../framework/report/figure/measured.ts';

const FOLDER = packageFile('docs/charts');
const PAGE = packageFile('docs/figures.md');
/** The heading in the docs page after which all content is generated. */
const HEADING = '## All figures\n';
const ADVICE = 'run "UPDATE_DOCS=1 npx vitest run tools/site/charts.test.ts"';

const figures = measuredFigures();
const fileOf = (one: MeasuredFigure): string => `${figureId(one)}.svg`;
const charts = new Map(figures.map((one) => [fileOf(one), figureSvg(one.figure, one.curves)]));

/** Returns a figure's row in the table. Its chart and its report give the source and the method. */
function row(measured: MeasuredFigure): string {
  const { pack, figure, curves } = measured;
  const [worst] = curves
    .flatMap((curve) => curve.worst ?? [])
    .toSorted((a, b) => Math.abs(b) - Math.abs(a));
  const isMatching = curves.every(({ mismatch }) => mismatch === undefined);
  const cells = [
    `[${pack.name}/${figure.name}](charts/${fileOf(measured)})`,
    figure.kind ?? '',
    worst === undefined ? '' : `${signed(worst)}${isMatching ? '' : ', does not match'}`,
    figure.brokenBy ?? '',
  ];
  return `| ${cells.join(' | ')} |\n`;
}

const COLUMNS = '| Chart | Kind | Largest difference | Broken by |\n|---|---|---:|---|\n';
const [introduction = ''] = readFileSync(PAGE, 'utf8').split(HEADING);
const page = introduction + HEADING + COLUMNS + figures.map(row).join('');

if (process.env['UPDATE_DOCS'] === '1') {
  rmSync(FOLDER, { recursive: true, force: true });
  mkdirSync(FOLDER);
  for (const [name, svg] of charts) writeFileSync(`${FOLDER}/${name}`, svg);
  writeFileSync(PAGE, page);
}

test('docs/charts/ has a current chart of every figure', () => {
  const isCurrent = (name: string): boolean =>
    existsSync(`${FOLDER}/${name}`) &&
    readFileSync(`${FOLDER}/${name}`, 'utf8') === charts.get(name);
  const names = new Set([...charts.keys(), ...readdirSync(FOLDER)]);
  // oxlint-disable-next-line vitest/valid-expect -- the second argument is the failure's message
  expect(
    [...names].filter((name) => !isCurrent(name)),
    ADVICE,
  ).toEqual([]);
});

test("every curve that is far from the paper's measurements gives the reason", () => {
  const curves = figures.flatMap((one) =>
    one.curves.map((curve) => ({ file: fileOf(one), curve })),
  );
  const far = curves.filter(({ curve }) => curve.mismatch !== undefined);

  expect(far.map(({ file }) => file)).toContain('lab3-raft-16.svg');
  expect(far.filter(({ curve }) => curve.mismatch === UNEXPLAINED)).toEqual([]);
});

test('every curve whose tolerance a flat line meets is guarded by recorded values', () => {
  const weak = figures.flatMap(({ figure, curves }) =>
    curves
      .filter(admitsFlatLine)
      .map(({ curve }) => figure.curves.find(({ name }) => name === curve)!),
  );

  expect(weak.map(({ name }) => name)).toContain('with backup tasks');
  expect(weak.filter(({ recorded }) => recorded === undefined)).toEqual([]);
});

test('docs/figures.md links to every chart', () => {
  // oxlint-disable-next-line vitest/valid-expect -- the second argument is the failure's message
  expect(readFileSync(PAGE, 'utf8'), ADVICE).toBe(page);
});
