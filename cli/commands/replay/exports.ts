import { Trace } from '../../../sim/index.ts';
import { perfettoJson } from '../../../framework/report/export/perfetto.ts';
import { shivizText } from '../../../framework/report/export/shiviz.ts';
import { writeFile } from '../../../framework/common/node-write-file.ts';
import type { JobReport } from '../../../framework/harness/job/job.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import type { ViewOptions } from '../../terminal/trace-view.ts';

/** The options of `replay` that produce other output instead of the trace. */
export interface ExportOptions {
  readonly metrics?: boolean;
  /** Paths of the export files. */
  readonly perfetto?: string;
  readonly shiviz?: string;
}

/** An export file that was written. */
export interface Exported {
  readonly format: 1;
  readonly kind: 'perfetto' | 'shiviz';
  readonly file: string;
}

type Texts = (report: JobReport, trace: Trace) => Iterable<string>;

const WRITERS: Readonly<Record<Exported['kind'], Texts>> = {
  perfetto: ({ history, result }, trace) => perfettoJson({ trace, history, result }),
  shiviz: (_report, trace) => shivizText(trace),
};

/** Returns true if the trace is to be printed, rather than metrics or exports. */
export function hasPage({ metrics, perfetto, shiviz }: ExportOptions): boolean {
  return metrics !== true && perfetto === undefined && shiviz === undefined;
}

/**
 * Rejects the options that select a part of a run, if the output covers the whole run.
 * @throws UsageError
 */
export function checkExportOptions(options: ExportOptions & ViewOptions): void {
  if (hasPage(options)) return;
  const views = [
    'from',
    'until',
    'node',
    'topic',
    'event',
    'why',
    'state',
    'all',
    'lines',
  ] as const;
  const view = views.find((name) => options[name] !== undefined);
  if (view === undefined) return;
  const what = options.metrics === true ? '--metrics' : 'an export';
  throw new UsageError(`--${view} cannot be combined with ${what}, which covers the whole run`);
}

/**
 * Writes the requested export files.
 * @throws FileError
 */
export function writeExports(options: ExportOptions, report: JobReport): Exported[] {
  const files = asked(options);
  const trace = Trace.from(report.trace);
  for (const { file, kind } of files) writeFile(file, WRITERS[kind](report, trace));
  return files;
}

function asked({ perfetto, shiviz }: ExportOptions): Exported[] {
  return Object.entries({ perfetto, shiviz }).flatMap(([kind, file]) =>
    file === undefined ? [] : [{ format: 1, kind: kind as Exported['kind'], file }],
  );
}
