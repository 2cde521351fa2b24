import type {
  Dependencies,
  RecordedEvent,
  Recording,
  CodeSite,
} from '../../../../framework/definitions/recording/recording.ts';
import { studentFrames, type RawSite } from './raw-trace.ts';

/** A recorded step, with the event in which it ran. */
export interface FoundStep extends Dependencies {
  readonly event: number;
  readonly site: CodeSite;
}

/** Returns the last step that matches, by its site, its position in its event and its values. */
export function findLastStep(
  { events, sites }: Recording,
  isCandidate: (event: RecordedEvent) => boolean,
  matches: (site: CodeSite, position: number, step: Dependencies) => boolean,
): FoundStep | undefined {
  for (const { event, steps, dependencies } of events.filter(isCandidate).toReversed()) {
    const i = steps.findLastIndex(([site], position) =>
      matches(sites[site]!, position, dependencies![position]!),
    );
    if (i >= 0) return { ...dependencies![i]!, event, site: sites[steps[i]![0]]! };
  }
  return undefined;
}

/** Returns a test for the sites on a line of a stack, whose file is relative to the labs. */
export function isOnLine(
  { files }: Recording,
  { file, line }: { readonly file: string; readonly line: number },
): (site: CodeSite) => boolean {
  // The recorded path is relative to the working directory, which may be inside the labs.
  const isSameFile = (index: number): boolean => {
    const recorded = `/${files[index]!.path.replaceAll('\\', '/').replaceAll('../', '')}`;
    return recorded.endsWith(`/${file}`) || file.endsWith(recorded);
  };
  return (site) => site.line === line && isSameFile(site.file);
}

/** Returns the step of a statement that a node has executed in an event, or shortly before it. */
export function findStatement(
  { recording, module }: { readonly recording: Recording; readonly module: string },
  node: string,
  event: number,
  site: RawSite | null,
): FoundStep | undefined {
  const [frame] = studentFrames(site?.stack ?? [], module);
  // If the event was not recorded, the last step on that line is another execution.
  if (frame === undefined || !recording.events.some((one) => one.event === event)) return undefined;
  const isStatement = isOnLine(recording, frame);
  return findLastStep(
    recording,
    (one) => one.node === node && one.event <= event,
    (one) => one.kind !== 'resume' && isStatement(one),
  );
}

/** A return of a function, with the texts of its first argument and of its result. */
interface RecordedResult {
  readonly id: number;
  readonly event: number;
  readonly node: string | undefined;
  readonly argument: string | undefined;
  readonly value: string;
  /** The texts of the single values. Empty unless the statement lists several. */
  readonly parts: readonly string[];
}

/** Returns the recorded results of the calls of a function from code that is not recorded. */
export function resultsOf({ events, sites }: Recording, name: string): RecordedResult[] {
  const results: RecordedResult[] = [];
  const calls = new Map<number | undefined, string | undefined>();
  for (const { event, node, steps, dependencies } of events) {
    for (const [i, [site, value]] of steps.entries()) {
      const { within, kind } = sites[site]!;
      if (within !== name) continue;
      const { id, parent, results: parts = [] } = dependencies![i]!;
      if (kind === 'function' && parent === undefined) calls.set(id, value);
      if (kind === 'return' && value !== undefined && calls.has(parent))
        results.push({ id, event, node, argument: calls.get(parent), value, parts });
    }
  }
  return results;
}
