/** Groups steps by source line, and gives each line the user's own text. */
import type { CodeLine } from '../../definitions/recording/explanation.ts';
import type {
  Recording,
  CodeSite,
  SourceFile,
  CodeStep,
} from '../../definitions/recording/recording.ts';

/** Returns a string that is equal for the sites of one line. */
export function placeOf({ file, line }: CodeSite): string {
  return `${file}:${line}`;
}

/** A line that runs more often than this shows its first executions and its last one. */
const MAX_EXECUTIONS = 3;

/** The steps of one execution of a line, and the number of executions that it represents. */
interface Execution {
  readonly steps: CodeStep[];
  readonly times: number;
}

/** Returns the executions of lines in the order of their first step. */
export function codeLines(recording: Recording, steps: readonly CodeStep[]): CodeLine[] {
  const shown = new Set<Execution>();
  const byPlace = new Map<string, Execution[]>();
  for (const [i, step] of steps.entries()) {
    const place = placeOf(recording.sites[step[0]]!);
    const own = byPlace.get(place) ?? [];
    byPlace.set(place, own);
    if (!continues(recording, own.at(-1), step, steps[i - 1])) {
      const replaced = own.length === MAX_EXECUTIONS ? own.pop() : undefined;
      if (replaced !== undefined) shown.delete(replaced);
      own.push({ steps: [], times: 1 + (replaced?.times ?? 0) });
      shown.add(own.at(-1)!);
    }
    own.at(-1)!.steps.push(step);
  }
  return [...shown].map((execution) => codeLine(recording, execution));
}

/** Returns true if a step belongs to the latest execution of its line. */
function continues(
  { sites }: Recording,
  execution: Execution | undefined,
  [site]: CodeStep,
  previous: CodeStep | undefined,
): boolean {
  if (execution === undefined || execution.steps.some(([one]) => one === site)) return false;
  // A line that resumes after a wait has made its call in an earlier event, so no site repeats.
  const { steps } = execution;
  return sites[steps[0]![0]]!.kind !== 'resume' || steps.at(-1) === previous;
}

function codeLine({ files, sites }: Recording, { steps, times }: Execution): CodeLine {
  const results = steps.map(([site, ...values]) => ({ site: sites[site]!, values }));
  const { file, line, within } = results[0]!.site;
  const text = sourceLines(files[file]!)[line - 1]?.trim() ?? '';
  // If the statement continues on the next line, the text of a site is more complete.
  const [longest] = results.map(({ site }) => site.text).toSorted((a, b) => b.length - a.length);
  const isPartial = longest!.length > text.length && !/[;{}]$/.test(text);
  const { path } = files[file]!;
  return { path, line, within, text: isPartial ? longest! : text, results, times };
}

const lineCache = new WeakMap<SourceFile, string[]>();

export function sourceLines(file: SourceFile): readonly string[] {
  if (!lineCache.has(file)) lineCache.set(file, file.text.replace(/^\uFEFF/, '').split(/\r\n?|\n/));
  return lineCache.get(file)!;
}
