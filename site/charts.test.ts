/** Checks the charts in the docs against the saved measurements. UPDATE_DOCS=1 rewrites them. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { describeKind } from '../harness/define/figure.ts';
import { packageFile } from '../harness/files/node-package-file.ts';
import { sourceSentence } from '../report/figure/page.ts';
import { figureSvg } from '../report/figure/svg.ts';
import { signed } from '../report/figure/text.ts';
import type { MeasuredFigure } from './figures.ts';
import { measuredFigures } from './node-figures.ts';

const FOLDER = packageFile('docs/charts');
const PAGE = packageFile('docs/figures.md');
/** The heading in the docs page after which all content is generated. */
const HEADING = '## All figures\n';
const ADVICE = 'run "UPDATE_DOCS=1 npx vitest run site/charts.test.ts"';

const figures = measuredFigures();
const fileOf = ({ pack, figure }: MeasuredFigure): string => `${pack.name}-${figure.name}.svg`;
const charts = new Map(figures.map((one) => [fileOf(one), figureSvg(one.figure, one.curves)]));

function section(measured: MeasuredFigure): string {
  const { pack, figure, curves } = measured;
  const deviations = curves
    .flatMap(({ worst }) => worst ?? [])
    .toSorted((a, b) => Math.abs(b) - Math.abs(a));
  const sentences = [
    sourceSentence(figure),
    describeKind(figure),
    deviations[0] === undefined
      ? undefined
      : `The largest deviation of a checked point is ${signed(deviations[0])}.`,
    figure.brokenBy && `\`--bug ${figure.brokenBy}\` breaks it.`,
  ];
  const text = sentences
    .filter(Boolean)
    .join(' ')
    .replaceAll(/(.{1,120})(?: |$)/g, '$1\n');
  const name = `${pack.name}/${figure.name}`;
  return `\n### ${name}\n![Chart of ${name}](charts/${fileOf(measured)})\n\n${text}`;
}

const [introduction = ''] = readFileSync(PAGE, 'utf8').split(HEADING);
const page = introduction + HEADING + figures.map(section).join('');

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

test('docs/figures.md shows every chart', () => {
  // oxlint-disable-next-line vitest/valid-expect -- the second argument is the failure's message
  expect(readFileSync(PAGE, 'utf8'), ADVICE).toBe(page);
});
