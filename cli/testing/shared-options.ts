/** Shortens the command reference, in which many commands have the same options. */

/** A heading of the reference, and the help text below it. */
type Section = readonly [name: string, help: string];

/** Matches an option's row with its continuation lines, and captures its long name. */
const OPTION = /^ {2}(?:-\w, )?(--[\w-]+).*\n(?: {6,}.*\n)*/gm;

/** An option counts as shared if at least this many commands describe it in the same words. */
const MIN_COMMANDS = 3;

const wordsOf = (row: string): string => row.replaceAll(/\s+/g, ' ');

/** Moves the descriptions of shared options to a last section, and leaves their names behind. */
export function withSharedOptions(sections: readonly Section[]): Section[] {
  const rows = sections.flatMap(([, help]) => [...help.matchAll(OPTION)]);
  const texts = rows.map(([row]) => wordsOf(row));
  const countOf = (row: string): number => texts.filter((text) => text === wordsOf(row)).length;
  // If a name has several descriptions, only the most frequent one is shared.
  const shared = new Map<string, string>();
  for (const [row, name = ''] of rows) {
    const count = countOf(row);
    if (count >= MIN_COMMANDS && count > countOf(shared.get(name) ?? '')) shared.set(name, row);
  }
  const shortened = (paragraph: string): string => {
    const names: string[] = [];
    const own = paragraph.replaceAll(OPTION, (row, name: string) => {
      if (wordsOf(row) !== wordsOf(shared.get(name) ?? '')) return row;
      if (name !== '--help') names.push(name);
      return '';
    });
    if (names.length === 0) return own === 'Options:\n' ? '' : own;
    return own + `Shared: ${names.join(', ')}`.replaceAll(/(.{1,78})(?: |$)/g, '  $1\n');
  };
  const shortHelp = (help: string): string =>
    help.split(/^\n/m).map(shortened).filter(Boolean).join('\n');
  return [
    ...sections.map(([name, help]): Section => [name, shortHelp(help)]),
    ['Shared options', [...shared.values()].join('')],
  ];
}
