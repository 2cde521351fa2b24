/** Parses `--reporter` and `--json`, which mean the same in every command. */
import { UsageError } from '../../framework/common/usage-error.ts';

/** The reporters that print to stdout. Only one can be active. */
const PRINTERS = ['default', 'dot', 'json', 'github'] as const;

/** The reporters that write a file. */
const FILE_FORMATS = ['junit', 'html', 'gradescope'] as const;

export const GRADE_ONLY = '--reporter gradescope needs a score, so it works only with grade';

export type Printer = (typeof PRINTERS)[number];
export type FileFormat = (typeof FILE_FORMATS)[number] | 'csv';

export interface ReporterOptions {
  readonly reporter?: readonly string[] | undefined;
  readonly json?: boolean;
  /** Whether the summary of a sweep has all counters and measurements. */
  readonly metrics?: boolean | undefined;
  /** The file that receives one row of CSV per run. */
  readonly runsCsv?: string | undefined;
}

export interface ReporterChoice {
  readonly printer: Printer;
  readonly files: readonly { readonly format: FileFormat; readonly file: string }[];
}

/** Returns true if a command should print its usual text. */
export function printsText(options: ReporterOptions): boolean {
  const { printer } = parseReporters(options);
  return printer === 'default' || printer === 'github';
}

/** Returns the file of `--reporter gradescope=FILE`, which only `grade` can write. */
export function gradescopeFile(options: ReporterOptions): string | undefined {
  return parseReporters(options).files.find(({ format }) => format === 'gradescope')?.file;
}

/** @throws UsageError if a reporter is unknown, or two reporters would print */
export function parseReporters({
  reporter = [],
  json = false,
  runsCsv,
}: ReporterOptions): ReporterChoice {
  const printers: Printer[] = [];
  const files: { format: FileFormat; file: string }[] = [];
  if (runsCsv !== undefined) files.push({ format: 'csv', file: runsCsv });
  for (const word of new Set(json ? [...reporter, 'json'] : reporter)) {
    const [name = '', file] = word.split(/=(.*)/s);
    if (isOneOf(PRINTERS, name)) {
      if (file !== undefined)
        throw new UsageError(`--reporter ${name} prints to standard output and takes no file`);
      printers.push(name);
    } else if (isOneOf(FILE_FORMATS, name)) {
      if (!file) throw new UsageError(`--reporter ${name} needs a file: ${name}=FILE`);
      files.push({ format: name, file });
    } else {
      const known = [...PRINTERS, ...FILE_FORMATS.map((format) => `${format}=FILE`)].join(', ');
      throw new UsageError(`--reporter: unknown reporter "${name}"; choose one of ${known}`);
    }
  }
  if (printers.length <= 1) return { printer: printers[0] ?? 'default', files };
  throw new UsageError(
    `--reporter: only one reporter can print, but got ${printers.join(' and ')}`,
  );
}

function isOneOf<Name extends string>(names: readonly Name[], name: string): name is Name {
  return names.includes(name as Name);
}
