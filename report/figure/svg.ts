import { escaped } from '../export/xml.ts';
import type { Figure } from '../../harness/define/figure.ts';
import type { MeasuredCurve } from './measured.ts';

const [WIDTH, HEIGHT] = [720, 440];
const PLOT = { left: 64, right: 520, top: 40, bottom: 390 };
/** The Okabe-Ito palette, whose colours also differ in lightness. */
const COLOURS = ['#0072b2', '#d55e00', '#009e73', '#cc79a7', '#56b4e9', '#e69f00', '#000000'];

/** Returns about five round axis ticks, from 0 to at least `max`. */
function ticks(max: number): number[] {
  let step = 1;
  for (let i = 0; max / step > 6; i++) step *= [2, 2.5, 2][i % 3]!;
  for (let i = 0; max / step < 2.5; i++) step /= [2, 2.5, 2][i % 3]!;
  return Array.from({ length: Math.ceil(max / step) + 1 }, (_, i) => i * step);
}

/** Renders a figure as SVG, with the measurements as lines and the paper's values as rings. */
export function figureSvg(figure: Figure, curves: readonly MeasuredCurve[]): string {
  const points = curves.flatMap((curve) => curve.points);
  const xs = ticks(Math.max(...points.map(({ x }) => x)));
  const ys = ticks(Math.max(...points.flatMap(({ measured, expected }) => [measured, expected])));
  const atX = (x: number): string =>
    (PLOT.left + (x / xs.at(-1)!) * (PLOT.right - PLOT.left)).toFixed(1);
  const atY = (y: number): string =>
    (PLOT.bottom - (y / ys.at(-1)!) * (PLOT.bottom - PLOT.top)).toFixed(1);
  const text = (x: number | string, y: number | string, words: string, more = ''): string =>
    `<text x="${x}" y="${y}"${more}>${escaped(words)}</text>`;
  const grid = [
    ...ys.map((y) => `<path class="grid" d="M${PLOT.left} ${atY(y)}H${PLOT.right}"/>`),
    ...ys.map((y) => text(PLOT.left - 8, Number(atY(y)) + 4, String(y), ' text-anchor="end"')),
    ...xs.map((x) => text(atX(x), PLOT.bottom + 18, String(x), ' text-anchor="middle"')),
  ];
  const drawn = curves.flatMap(({ curve, points: own }, i) => {
    const colour = COLOURS[i % COLOURS.length]!;
    const dash = i < COLOURS.length ? '' : ' stroke-dasharray="6 3"';
    const line = own.map(({ x, measured }) => `${atX(x)},${atY(measured)}`).join(' ');
    const key = PLOT.top + 18 * i;
    return [
      `<polyline points="${line}" stroke="${colour}"${dash}/>`,
      ...own.map(
        ({ x, expected }) =>
          `<circle cx="${atX(x)}" cy="${atY(expected)}" r="3" stroke="${colour}"/>`,
      ),
      `<path d="M${PLOT.right + 20} ${key}h24" stroke="${colour}"${dash}/>`,
      text(PLOT.right + 50, key + 4, curve),
    ];
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img">`,
    `<title>${escaped(figure.title)}</title>`,
    '<style>text{font:12px sans-serif;fill:#222}polyline,circle,path{fill:none;stroke-width:1.5}',
    '.grid{stroke:#ddd;stroke-width:1}</style>',
    `<rect width="${WIDTH}" height="${HEIGHT}" fill="#fff"/>`,
    text(PLOT.left, 20, figure.title, ' font-weight="bold"'),
    ...grid,
    text(PLOT.right, PLOT.bottom + 36, figure.axes.x, ' text-anchor="end"'),
    text(PLOT.left, 34, figure.axes.y),
    ...drawn,
    text(PLOT.right + 20, PLOT.bottom, 'lines: measured; rings: the paper'),
    '</svg>',
    '',
  ].join('\n');
}
