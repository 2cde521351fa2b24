/** States the settings that the rows of a comparison share, and those in which they differ. */
import { rounded } from '../text/measurements.ts';
import { counted } from '../text/run.ts';
import { rowsName, type Row } from './row.ts';

/** The profiles say little to a reader, unless the rows differ in them. */
const PROFILES: ReadonlySet<string> = new Set(['profile', 'disk', 'clocks', 'hardware']);

/** Returns a line of shared settings, and then one for each set of rows that has its own. */
export function settingLines(all: readonly Row[]): string[] {
  const rows = all.filter((row) => settingsOf(row).length > 0);
  const entries = rows.flatMap((row) =>
    settingsOf(row).map(([name, value]) => ({ row, name, text: settingText(name, value) })),
  );
  const settings = [...Map.groupBy(entries, ({ text }) => text)]
    .filter(([, same]) => same.length < rows.length || !PROFILES.has(same[0]!.name))
    .toSorted(([, a], [, b]) => b.length - a.length)
    .map(([text, same]) => {
      // A row in which every run has failed has recorded no settings.
      const isOfPasses = same.length === rows.length && rows.length < all.length;
      const where = isOfPasses
        ? 'every row with a pass'
        : rowsName(
            same.map(({ row }) => row),
            all,
          );
      return { text, where };
    });
  return [...Map.groupBy(settings, ({ where }) => where)].map(
    ([where, same]) => `${where}: ${same.map(({ text }) => text).join(', ')}`,
  );
}

/** The number of servers is a total, so it must not look like `--servers`, which is per group. */
function settingText(name: string, value: string | number): string {
  return name === 'servers' ? `${counted(Number(value), 'server')} in total` : `${name}=${value}`;
}

/** Returns the settings of a row, except for the varied ones. */
function settingsOf({ summary: { survival, measured }, values }: Row): [string, string | number][] {
  const rate = measured?.requestedRate;
  return Object.entries<string | number>({
    ...survival?.setup,
    ...(rate !== undefined && { rate: `${rounded(rate)}/s` }),
    ...survival?.settings,
  })
    .filter(([name, value]) => name !== 'clients' || value !== 0)
    .filter(([name]) => !values.some(([varied]) => varied === name));
}
