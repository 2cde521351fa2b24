/**
 * Checks that the viewer panels, lessons and challenges of every lab and system match what happens
 * in the runs that they describe.
 */
import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { Registry } from '../framework/pack/registry.ts';
import { attemptSpec, gradeAttempt, type Challenge } from '../framework/pack/challenge.ts';
import { executeSpec, type SpecOutcome } from '../framework/loader/live/execute-spec.ts';
import {
  stepSpec,
  type Highlight,
  type Lesson,
  type LessonStep,
  type Shown,
} from '../framework/pack/lesson.ts';
import type { Move } from '../framework/pack/moves.ts';
import { parseRunSpec } from '../framework/loader/live/parse-run-spec.ts';
import { isPlayable, playgroundSpec } from '../framework/loader/live/playground-spec.ts';
import type { RunSpec } from '../framework/pack/run-spec.ts';
import { nodeHost } from '../framework/harness/run/node-host.ts';
import { packageFile } from '../framework/common/node-package-file.ts';
import {
  clusterData,
  finalState,
  type ClusterData,
} from '../framework/report/cluster/cluster-data.ts';
import { sliderBar } from '../framework/report/cluster/slider-bar.ts';
import { Trace } from '../sim/index.ts';
import { packs } from './catalogue.ts';
import { lessonFacts } from './testing/lesson-facts.ts';

const registry = new Registry(packs);
const platform = { host: nodeHost(), clockMs: () => 0 };

interface ViewedRun extends SpecOutcome {
  readonly cluster: ClusterData;
}

/**
 * Executes a run as the browser playground does. Asserts that it produces no warning, and that no
 * label in the viewer contains text such as `undefined` or `NaN`.
 */
async function view(spec: RunSpec): Promise<ViewedRun> {
  const run = await executeSpec(registry, parseRunSpec(spec), 'picture', platform);
  const cluster = clusterData(run.report, registry.viewsOf(spec.scenario));
  const labels = [
    ...cluster.nodes.flatMap(({ looks }) => looks.values),
    ...cluster.panels.flatMap(({ contents }) => contents.values),
    ...cluster.sentences.map(([, text]) => text),
  ];
  expect([...run.remarks, ...cluster.problems]).toEqual([]);
  // The simulator accepts any name in the partition of a move, so a typo would go unnoticed.
  const split = run.drawn.faults.flatMap((fault) => ('groups' in fault ? fault.groups.flat() : []));
  expect(split.filter((node) => !run.report.trace.strings.includes(node))).toEqual([]);
  expect(labels.find((label) => /undefined|NaN|\[object /.test(label))).toBeUndefined();
  return { ...run, cluster };
}

let lastStep: { readonly spec: RunSpec; readonly run: ViewedRun } | undefined;

/** Like {@link view}, but consecutive steps that show parts of the same run share it. */
async function viewStep(spec: RunSpec): Promise<ViewedRun> {
  if (!isDeepStrictEqual(lastStep?.spec, spec)) lastStep = { spec, run: await view(spec) };
  return lastStep!.run;
}

/**
 * Returns true if the trace shows that `node` had all the given field values at once, at some time
 * up to `byMs`. A field keeps its value until a later trace record changes it.
 */
function hasShown({ report }: SpecOutcome, { node, fields, byMs }: Shown): boolean {
  let state: Readonly<Record<string, unknown>> = {};
  for (const record of Trace.from(report.trace)) {
    if (record.timeUs > byMs * 1000) return false;
    if (record.kind !== 'state' || record.node !== node) continue;
    state = { ...state, ...(record.payload as object) };
    if (Object.entries(fields).every(([name, value]) => state[name] === value)) return true;
  }
  return false;
}

/**
 * Returns true if the highlighted node, message or panel item exists at the end of a lesson step.
 */
function exists(highlight: Highlight, { report, cluster }: ViewedRun, step: LessonStep): boolean {
  if ('node' in highlight) return cluster.nodes.some(({ id }) => id === highlight.node);
  const [fromMs, untilMs] = step.windowMs ?? [0, Infinity];
  const past = Trace.from(report.trace).records.filter(({ timeUs }) => timeUs <= untilMs * 1000);
  if ('message' in highlight) {
    return past.some(
      ({ kind, label, from, to, timeUs }) =>
        kind === 'send' &&
        timeUs >= fromMs * 1000 &&
        label === highlight.message &&
        from === (highlight.from ?? from) &&
        to === (highlight.to ?? to),
    );
  }
  const { panel, ids = [], indexes = [] } = highlight;
  const track = cluster.panels.find(({ title }) => title === panel)?.contents;
  const content = track?.values.findLast((_, i) => track.events[i]! <= (past.at(-1)?.event ?? 0));
  if (content === undefined) return false;
  const hasId = (id: string): boolean =>
    ['id', 'label'].some((key) => content.includes(`"${key}":${JSON.stringify(id)}`));
  return (
    ids.every(hasId) && indexes.every((index) => new RegExp(`"index":${index}\\b`).test(content))
  );
}

/** Returns the strings and numbers in a value, without those that only select a style. */
function wordsOf(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  if (typeof value === 'number') return [String(Math.round(10 * value) / 10)];
  return Object.entries(value ?? {}).flatMap(([key, field]) =>
    /^(tone|timer|colou?r.*|hue)$/.test(key) ? [] : wordsOf(field),
  );
}

/** Returns the nodes and panels at the end of a step, and its finished operations, as words. */
function stateText({ report, cluster }: ViewedRun, lesson: Lesson, step: LessonStep): string {
  const [fromUs, untilUs] = (step.windowMs ?? [0, Infinity]).map((ms) => 1000 * ms);
  const last = Trace.from(report.trace).records.findLast(({ timeUs }) => timeUs <= untilUs!)!;
  const current = ({ values, events }: ClusterData['nodes'][number]['looks']): unknown =>
    JSON.parse(values.findLast((_, i) => events[i]! <= last.event) ?? 'null');
  const finished = report.history.filter(
    ({ completedUs = -1 }) => fromUs! <= completedUs && completedUs <= untilUs!,
  );
  const words = wordsOf([
    cluster.nodes.map(({ id, looks }) => [id, current(looks)]),
    cluster.panels.map(({ contents }) => current(contents)),
    finished.map(({ client, input, output }) => [client, input, '→', output]),
    finished.map((line) => `took ${Math.round((line.completedUs! - line.invokedUs) / 1000)} ms`),
  ]);
  const names = new Map(Object.entries({ ...lesson.names, ...step.names }));
  return words
    .join(' ')
    .replaceAll(/\w+([.:-]\w+)*/g, (word) => names.get(word) ?? word)
    .replaceAll(/[\s,]+/g, ' ');
}

test('every fact quotes the text of a step', () => {
  const lessons = packs.flatMap((pack) => pack.lessons ?? []);
  for (const [lesson, facts] of Object.entries(lessonFacts)) {
    for (const [name, [claim]] of Object.entries(facts)) {
      const step = lessons
        .find((one) => one.name === lesson)!
        .steps.find((one) => one.name === name)!;
      expect(wordsOf({ ...step, ask: step.ask?.answer }).join(' ')).toContain(claim);
    }
  }
});

async function attempt(challenge: Challenge, moves: readonly Move[]): Promise<string> {
  const { report } = await view(attemptSpec(challenge, moves));
  return await gradeAttempt(challenge, moves, report.result, async (spec) => {
    return (await executeSpec(registry, spec, 'verdict', platform)).report.result;
  });
}

async function missedMilestones(challenge: Challenge, moves: readonly Move[]): Promise<string[]> {
  const { report } = await view(attemptSpec(challenge, moves));
  const state = finalState(report, registry.viewsOf(challenge.run.scenario));
  return challenge.milestones!.filter((one) => !one.isReached(state)).map(({ text }) => text);
}

const withoutSpace = (text: string): string => text.replaceAll(/\s/g, '');

describe.each(packs.filter(isPlayable).map((pack) => [pack.name, pack] as const))(
  '%s',
  (_name, pack) => {
    const { lessons = [] } = pack;

    test('the playground opens with a run that passes', async () => {
      const { report, cluster } = await view(playgroundSpec(pack));
      expect(report.result.verdict).toBe('pass');
      expect(cluster.nodes.length).toBeGreaterThan(0);
    });

    const steps = lessons.flatMap((lesson) =>
      lesson.steps.map(
        (step, i) => [lesson.name, step.act, stepSpec(lesson, i), step, lesson] as const,
      ),
    );
    test.each(steps)('lesson %s: %s', async (_lesson, _act, spec, step, lesson) => {
      const { reason, shows = [], highlight = [], windowMs = [0], ask } = step;
      // The playground loads one pack at a time.
      expect(pack.scenarios.map(({ name }) => name)).toContain(spec.scenario);
      // The page receives a lesson as JSON, in which `undefined` would not override a field.
      expect(Object.values(step.change ?? {})).not.toContain(undefined);
      const run = await viewStep(spec);
      const { result } = run.report;
      expect(result.reason ?? '').toContain(reason ?? '');
      expect(result.verdict).toBe(reason === undefined ? 'pass' : 'violation');
      expect(shows.filter((shown) => !hasShown(run, shown))).toEqual([]);
      expect(highlight.filter((one) => !exists(one, run, step))).toEqual([]);
      const fact = lessonFacts[lesson.name]?.[step.name!];
      if (fact !== undefined) expect(stateText(run, lesson, step)).toContain(fact[1]);
      expect(windowMs[0]).toBeLessThan(result.simMs);
      if (ask !== undefined) expect(ask.options).toContain(ask.answer);
      const times = [windowMs[0], step.askAtMs ?? windowMs[0], windowMs[1] ?? Infinity];
      expect(times).toEqual(times.toSorted((a, b) => a - b));
      const { nodes, panels } = run.cluster;
      const cast = step.cast?.flatMap((entry) => entry.nodes) ?? [];
      expect(nodes.map(({ id }) => id)).toEqual(expect.arrayContaining(cast));
      expect(panels.map(({ title }) => title)).toEqual(
        expect.arrayContaining([...(step.panels ?? [])]),
      );
    });

    const sliders = lessons.flatMap((lesson) =>
      lesson.steps.flatMap(({ slider }, step) => (slider ? [{ ...slider, lesson, step }] : [])),
    );
    test.each(sliders)('slider: $label changes its measure', async ({ lesson, step, stops }) => {
      const values = [];
      for (const stop of stops.keys())
        values.push((await sliderBar(registry, { lesson, step, stop }, platform)).value);
      expect(values.filter((value) => !(value >= 0 && value < Infinity))).toEqual([]);
      expect(new Set(values).size).toBeGreaterThan(1);
    });

    const challenges = lessons.flatMap(({ challenge }) => challenge ?? []);
    test.each(challenges)('challenge: $title', async (challenge) => {
      const { file, correct } = challenge.diff;
      expect(await attempt(challenge, [])).toBe('open');
      expect(await attempt(challenge, challenge.solution)).toBe('solved');
      if (challenge.milestones !== undefined) {
        expect(await missedMilestones(challenge, [])).not.toEqual([]);
        expect(await missedMilestones(challenge, challenge.solution)).toEqual([]);
      }
      const source = withoutSpace(readFileSync(packageFile(file), 'utf8'));
      expect(source.includes(withoutSpace(correct)), `${file} contains ${correct}`).toBe(true);
    });
  },
);
