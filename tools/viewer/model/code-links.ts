/** Finds the recorded code to which the links of a failure's report lead. */
import {
  isInFile,
  type StackPlace,
} from '../../../framework/definitions/recording/stack-places.ts';
import type { Task } from '../../../framework/definitions/recording/task.ts';
import { codeParagraphs } from '../../../framework/report/text/failure-parts.ts';
import type { CodeLink } from '../../../framework/report/text/paragraph.ts';
import type { CodeTarget } from './recorded-code.ts';
import type { RunModel } from './run-model.ts';

/**
 * Returns a link's step, or else the first event from its time on in which its node ran its line,
 * or else the last such event. Undefined if the page has no event that ran the line.
 */
export function targetOf(
  { code, data }: RunModel,
  link: Omit<CodeLink, 'text'>,
): CodeTarget | undefined {
  const { line, node, timeUs = Infinity, step } = link;
  const file = code.recording.files.findIndex(({ path }) => isInFile(link, path));
  const place = { file, line };
  const all = code.eventsOf(place);
  if (all.length === 0) return undefined;
  const linked = code.why.graph.step(step);
  if (linked !== undefined) return { event: linked.event.record.event, place, step };
  const own = all.some((one) => one.node === node) ? all.filter((one) => one.node === node) : all;
  const { event: failedEvent = Infinity } = data.about.result;
  const { event } =
    own.find((one) => data.timeUs[data.firstOf(one.event)]! >= timeUs) ??
    own.findLast((one) => one.event <= failedEvent) ??
    own[0]!;
  return { event, place };
}

/**
 * Returns the line at which a failure without an excerpt opens: that of a task that nothing can
 * wake, or else the first one that the report names. A loop that polls usually only waits for
 * another task, so the last progress before a stall takes precedence over it, if that ran code.
 */
export function firstTarget(
  model: RunModel,
  progress: CodeTarget | undefined,
): CodeTarget | undefined {
  const { explanation } = model.data.about;
  const { tasks = [] } = typeof explanation.tasks === 'object' ? explanation.tasks : {};
  const waitsOf = (wanted: Task['state']): Omit<CodeLink, 'text'>[] =>
    tasks
      .filter(({ state }) => state === wanted)
      .toSorted((a, b) => a.sinceUs - b.sinceUs)
      .flatMap(({ frames, node, sinceUs: timeUs }) =>
        frames
          .slice(-1)
          .flatMap(({ path, lines }) => lines.map((line) => ({ path, line, node, timeUs }))),
      );
  const [waiting, polling] = [waitsOf('waiting'), waitsOf('polling')];
  const among = (
    waits: typeof waiting,
    { path, line }: StackPlace,
  ): (typeof waiting)[0] | undefined => waits.find((one) => one.path === path && one.line === line);
  const stacks = explanation.stacks?.filter(
    ({ frames }) => !frames.some((one) => among(polling, one)),
  );
  // The last reply is the one that the check has rejected.
  const replies = explanation.replies?.toReversed() ?? [];
  const named = codeParagraphs({ ...explanation, replies, stacks: stacks ?? [] })
    .flatMap(({ pieces }) => pieces.filter((piece) => typeof piece !== 'string'))
    // Only a task knows since when a call waits.
    .map((link) => among(waiting, link) ?? link);
  const firstOf = (links: typeof waiting): CodeTarget | undefined =>
    links
      .values()
      .map((link) => targetOf(model, link))
      .find(Boolean);
  const hasCode = progress !== undefined && model.code.at(progress.event).length > 0;
  return (
    firstOf([...waitsOf('stuck'), ...named, ...waiting]) ??
    (hasCode ? progress : (firstOf(polling) ?? progress))
  );
}
