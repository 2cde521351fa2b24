import type { Kill, MatrixRow, OfficialKill } from './kill-matrix.ts';
import { seedCountText } from './words.ts';

const HEADINGS = [
  'bug',
  'description',
  'scenario',
  'white-box check',
  'seeds',
  's',
  'black-box check',
  'seeds',
  's',
  'official tests alone',
];

/** Formats the matrix as a Markdown table with one row per bug and scenario. */
export function markdownMatrix(rows: readonly MatrixRow[], maxSeeds: number): string {
  const lines = rows.flatMap((row) => rowsOf(row, maxSeeds));
  return [HEADINGS, HEADINGS.map(() => '---'), ...lines]
    .map((cells) => `| ${cells.map(escaped).join(' | ')} |`)
    .join('\n');
}

function rowsOf(row: MatrixRow, maxSeeds: number): string[][] {
  const { specimen: bug, title, kills, official, course } = row;
  const name = course?.caught === 0 ? `**${bug}**` : bug;
  const scenarios = [...new Set(kills.map(({ scenario }) => scenario))];
  return scenarios.map((scenario, i) => {
    const own = kills.filter((kill) => kill.scenario === scenario);
    const shown = own.find(({ view }) => view !== false);
    const hidden = own.find(({ view }) => view === false);
    return [
      name,
      i === 0 ? title : '',
      `\`${scenario}\``,
      ...cellsOf(shown, maxSeeds),
      ...cellsOf(hidden, maxSeeds),
      i === 0 && official !== undefined ? officialCell(official) : '',
    ];
  });
}

/** Returns the cells for checks, seeds and seconds. A differing worst case follows in brackets. */
function cellsOf(kill: Kill | undefined, maxSeeds: number): string[] {
  if (kill === undefined) return ['', '', ''];
  const { checks, seeds, wallMs, found, ranges } = kill;
  const [middle, worst] = [
    seedCountText(seeds.median, maxSeeds),
    seedCountText(seeds.worst, maxSeeds),
  ];
  const share = found === ranges ? '' : `, ${found}/${ranges}`;
  const more = middle === worst && share === '' ? '' : ` (${worst}${share})`;
  const seconds = (ms: number): string => (ms / 1000).toFixed(2);
  return [checks.join(', ') || '-', middle + more, seconds(wallMs.median)];
}

function officialCell({ killed, test, found, passes, check }: OfficialKill): string {
  if (!killed) return `0/${passes} missed`;
  return `${found}/${passes} ${test}: ${check}`;
}

function escaped(text: string): string {
  return text.replaceAll('|', String.raw`\|`);
}
