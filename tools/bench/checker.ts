/**
 * Measures the linearizability checker. The baseline is the time that a native sort takes for the
 * call and return timestamps of a history of the same size.
 */
import { type Case, checkCase, generateHistory, timeCheck, timeSort } from './checker-cases.ts';
import { measureCheckCommand } from './checker-command.ts';
import { measureLevels } from './checker-levels.ts';
import { callInChild } from './measure.ts';
import { peakMb } from './peak.ts';
import type { Cell, Column, Table } from './table.ts';

const SIZES = [10_000, 100_000, 1_000_000];
const CLIENTS = [5, 20, 50, 200];
const kv = { model: 'versioned-kv', clients: 50 } as const;

/** The tables of this benchmark, by title. To add a case, add it to one of these lists. */
const CASES: Readonly<Record<string, readonly Case[]>> = {
  'Versioned KV by history size': SIZES.flatMap((operations) =>
    [false, true].flatMap((faulty): Case[] => [
      { ...kv, operations, faulty },
      { ...kv, operations, faulty, maybePercent: 10 },
      { ...kv, operations, faulty, maybePercent: 10, opened: true },
    ]),
  ),
  'Versioned KV by number of clients': CLIENTS.map((clients) => ({
    ...kv,
    operations: 100_000,
    clients,
  })),
  'Other models': (['register', 'append'] as const).flatMap((model) =>
    [false, true].map((faulty) => ({ model, operations: 10_000, clients: 20, faulty })),
  ),
};

const COLUMNS: readonly Column[] = [
  'history',
  'verdict',
  'search steps',
  ['wall ms', 1],
  ['CPU ms', 1],
  ['CPU / sort', 2],
  ['CPU ns / (n log2 n)', 1],
  'MB before check',
  'peak MB',
];

function describeCase({ model, operations, clients, faulty, maybePercent, opened }: Case): string {
  const parts = [model, `${operations.toLocaleString('en-US')} ops`, `${clients} clients`];
  parts.push(faulty === true ? 'faulty' : 'correct');
  if (maybePercent !== undefined) {
    parts.push(`${maybePercent}% ErrMaybe${opened === true ? ' as pending' : ''}`);
  }
  return parts.join(', ');
}

/** Checks one history. Returns the resident memory in MB as [before the check, at its peak]. */
export function measureMemory(each: Case): number[] {
  const history = generateHistory(each);
  const beforeMb = process.memoryUsage.rss() / 1e6;
  checkCase(each, history);
  return [beforeMb, peakMb()];
}

async function measureCase(each: Case): Promise<Cell[]> {
  const { operations } = each;
  const rounds = operations >= 1_000_000 ? 5 : 15;
  const { verdict, steps, wallMs, cpuMs } = await timeCheck(each, rounds);
  // Time the baseline sort right after the check, so that both run under the same machine load.
  const sort = await timeSort(operations, rounds);
  const ratios = [cpuMs / sort.cpuMs, (cpuMs * 1e6) / (operations * Math.log2(operations))];
  const memory = callInChild(import.meta.url, measureMemory, each);
  return [describeCase(each), verdict, steps, wallMs, cpuMs, ...ratios, ...memory];
}

export async function run(): Promise<Table[]> {
  const tables: Table[] = [];
  for (const [title, cases] of Object.entries(CASES)) {
    const rows = [];
    for (const each of cases) rows.push(await measureCase(each));
    tables.push({ title: `${title} (history in memory, medians)`, columns: COLUMNS, rows });
  }
  tables.push(measureLevels());
  const command = await measureCheckCommand({ operations: 1_000_000, clients: 50, keys: 10 });
  tables.push({
    title: 'The whole `faultlab check` process, including parsing',
    columns: ['history', ['CPU s', 1], 'peak MB'],
    rows: [['1,000,000 ops, 50 clients, 10 keys', command.cpuS, command.peakMb]],
  });
  return tables;
}
