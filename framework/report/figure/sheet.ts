/** The parts that all charts share: their style, text, axes and legends. */
import { escaped } from '../export/xml.ts';
import { DARK_TOKENS } from '../page/tokens.ts';
import { tickText, type Scale } from './scale.ts';
import type { Place } from './series.ts';

/** The margins of a chart's text, and of its plots, in px. */
const MARGIN = { text: 12, left: 50, right: 22 };
/** The space between the y axis and the lowest x value, so that no point lies on the axis. */
const INSET = 10;
const LINE = 20;
/** The estimated width of a character in px. It is generous, because text cannot be measured. */
export const CHAR_WIDTH = 7.2;
/** The minimum distance between the ticks of the x axis, in px. */
export const TICK_PX = 58;

/** The hues of `page/tokens.ts`, with fallbacks for a chart that is not inside one of our pages. */
export const COLOURS: readonly string[] = [
  'var(--hue-blue,#0072b2)',
  'var(--hue-vermilion,#c8480a)',
  'var(--hue-green,#007a5a)',
  'var(--hue-purple,#a8487f)',
  'var(--hue-yellow,#8f7d00)',
  'var(--hue-grey,#6a737d)',
];
export const GREY = 'var(--dim,#58616c)';

/**
 * Every rule starts with `.chart`, because the style of an inline SVG applies to the whole page.
 */
const STYLE = [
  '.chart text{font:13px system-ui,sans-serif;fill:var(--text,#1a1e23)}',
  '.chart .title{font-weight:600}.chart .axis{fill:var(--dim,#58616c)}',
  '.chart .paper{fill:var(--card,#fff)}.chart .grid{stroke:var(--line,#d9dee4)}',
  '.chart .series{fill:none;stroke:currentColor;stroke-width:2;stroke-linejoin:round}',
  '.chart .reference{stroke-width:1.25}.chart .dot{fill:currentColor;stroke:none}',
  '.chart .dashed{stroke-width:1.25;stroke-dasharray:4 3}',
  '.chart .unchecked{stroke-dasharray:2 2.3}.chart .gap{stroke-width:1;opacity:.45}',
].join('');

/** A chart in a file of its own has no page that could set its colours. */
const DARK_COLOURS = DARK_TOKENS.match(/--(?:text|dim|card|line|hue-\w+): #\w+;/g)!.join('');
const DARK_STYLE = `@media (prefers-color-scheme:dark){:root{${DARK_COLOURS}}}`;

/** An entry of a legend. `sample` draws its symbol around a place. */
export interface LegendEntry {
  readonly label: string;
  readonly colour: string;
  readonly sample: (at: Place) => string;
}

/** An axis with its title. `label` gives the lines of a tick, which by default is a number. */
export interface Axis extends Scale {
  readonly title: string;
  readonly label?: (tick: number) => readonly string[];
}

/** The elements of a chart, which are added from top to bottom. */
export class Sheet {
  readonly elements: string[] = [];
  readonly width: number;
  /** The lower edge of what has been added so far. */
  bottom = 4;

  constructor(width: number) {
    this.width = width;
  }

  text(x: number, y: number, content: string, attributes: string = ''): void {
    this.elements.push(`<text x="${x}" y="${y}"${attributes}>${escaped(content)}</text>`);
  }

  /** Adds text, and breaks it into lines that fit. */
  paragraph(content: string, className: string, isCentred: boolean = false): void {
    const room = Math.floor((this.width - 2 * MARGIN.text) / CHAR_WIDTH);
    const x = isCentred ? this.width / 2 : MARGIN.text;
    const attributes = ` class="${className}"${isCentred ? ' text-anchor="middle"' : ''}`;
    for (const line of content.match(new RegExp(`\\S.{0,${room - 1}}(?= |$)|\\S+`, 'g')) ?? []) {
      this.text(x, (this.bottom += LINE), line, attributes);
    }
  }

  series(colour: string, svg: string): void {
    this.elements.push(`<g class="series" style="color:${colour}">${svg}</g>`);
  }

  /** The width that a plot has between the margins. */
  get plotWidth(): number {
    return this.width - MARGIN.left - MARGIN.right;
  }

  /** Adds a plot with its axes. `draw` adds its series, and gets the place of any two values. */
  plot<T>(
    xs: Axis,
    ys: Axis,
    height: number,
    draw: (placeOf: (x: number, y: number) => Place) => T,
  ): T {
    const [left, right] = [MARGIN.left, this.width - MARGIN.right];
    const titleOf = ({ title, isLogarithmic }: Axis): string =>
      isLogarithmic ? `${title}, log scale` : title;
    this.paragraph(titleOf(ys), 'axis');
    const bottom = this.bottom + 18 + height;
    const rounded = (value: number): number => Math.round(value * 10) / 10;
    const atX = (x: number): number =>
      rounded(left + INSET + xs.shareOf(x) * (right - left - INSET));
    const atY = (y: number): number => rounded(bottom - ys.shareOf(y) * height);
    for (const y of ys.ticks) {
      this.elements.push(`<path class="grid" d="M${left} ${atY(y)}H${right}"/>`);
      this.text(left - 7, rounded(atY(y) + 4), tickText(y, ys), ' text-anchor="end"');
    }
    this.bottom = bottom + 21;
    for (const x of xs.ticks) {
      this.elements.push(`<path class="grid" d="M${atX(x)} ${bottom}v5"/>`);
      for (const [i, text] of (xs.label?.(x) ?? [tickText(x, xs)]).entries()) {
        const y = bottom + 21 + 15 * i;
        this.text(atX(x), y, text, ' text-anchor="middle"');
        this.bottom = Math.max(this.bottom, y);
      }
    }
    const drawn = draw((x, y) => ({ x: atX(x), y: atY(y) }));
    this.paragraph(titleOf(xs), 'axis', true);
    this.bottom += 6;
    return drawn;
  }

  /** @param isFile true if the chart is a file of its own, which no page gives its colours */
  toSvg(title: string, isFile: boolean): string {
    const { width } = this;
    const height = this.bottom + 14;
    return [
      `<svg xmlns="http://www.w3.org/2000/svg" class="chart" role="img" width="${width}" ` +
        `height="${height}" viewBox="0 0 ${width} ${height}">`,
      `<title>${escaped(title)}</title>`,
      `<style>${STYLE}${isFile ? DARK_STYLE : ''}</style>`,
      `<rect class="paper" width="${width}" height="${height}" rx="8"/>`,
      ...this.elements,
      '</svg>',
      '',
    ].join('\n');
  }

  legend(entries: readonly LegendEntry[]): void {
    let x = Infinity;
    for (const { label, colour, sample } of entries) {
      const width = Math.round(28 + label.length * CHAR_WIDTH);
      if (x + width > this.width - MARGIN.text)
        [x, this.bottom] = [MARGIN.text, this.bottom + LINE];
      this.series(colour, sample({ x: x + 11, y: this.bottom - 4 }));
      this.text(x + 28, this.bottom, label);
      x += width + 20;
    }
  }
}

export function line({ x, y }: Place, className: string = 'solid'): string {
  return `<path class="${className}" d="M${x - 11} ${y}h22"/>`;
}
