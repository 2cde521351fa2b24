/** Handles a page's requests, in the page's web worker or in the local process. */
import type { Pack } from '../../pack/pack.ts';
import type { Registry } from '../../pack/registry.ts';
import { executeSpec, isSwitch, type Engine } from '../../loader/live/execute-spec.ts';
import type { Lesson } from '../../pack/lesson.ts';
import { parseRunSpec } from '../../loader/live/parse-run-spec.ts';
import { playgroundSpec } from '../../loader/live/playground-spec.ts';
import { RunSpecError } from '../../pack/run-spec.ts';
import { finalState } from '../cluster/cluster-data.ts';
import { sliderBar } from '../cluster/slider-bar.ts';
import { failureTitle } from '../failed-check.ts';
import { MAX_RECORDS, runPage } from '../page/run-page.ts';
import type { SystemInfo, WorkerReply, WorkerRequest } from './protocol.ts';

/** @param registry holds only the pack of the system that the page shows */
export async function handleRequest(
  registry: Registry,
  request: WorkerRequest,
  engine: Engine,
): Promise<WorkerReply> {
  if (request.kind === 'system') return describeSystem(registry.packs[0]!);
  const lessonOf = (name: string): Lesson =>
    registry.packs[0]!.lessons!.find((one) => one.name === name)!;
  if (request.kind === 'bar') {
    const bar = await sliderBar(registry, { ...request, lesson: lessonOf(request.lesson) }, engine);
    return { kind: 'bar', ...bar };
  }
  const spec = parseRunSpec(request.spec);
  const wanted = request.kind === 'verdict' ? 'verdict' : 'picture';
  const {
    report,
    drawn,
    remarks: warnings,
    lastMoveProblem,
  } = await executeSpec(registry, spec, wanted, engine);
  if (request.kind === 'milestones') {
    const state = finalState(report, registry.viewsOf(spec.scenario));
    const { milestones = [] } = lessonOf(request.lesson).challenge!;
    return { kind: 'milestones', reached: milestones.map((one) => one.isReached(state)) };
  }
  const { seed, verdict, digest, probes } = report.result;
  const failure = verdict === 'pass' ? undefined : failureTitle(report.result);
  if (request.kind === 'verdict')
    return { kind: 'verdict', seed, verdict, failure, digest, probes };
  const { length } = report.trace.numbers.event;
  if (length > MAX_RECORDS) {
    throw new RunSpecError(
      `This run has ${length} trace records, but a page can show at most ${MAX_RECORDS}.`,
    );
  }
  const page = runPage(report, registry.viewsOf(report.result.scenario), warnings);
  return { kind: 'run', spec, page, faults: drawn.faults, warnings, lastMoveProblem, digest };
}

function describeSystem(pack: Pack): SystemInfo {
  return {
    kind: 'system',
    name: pack.name,
    title: pack.title,
    // A message cannot carry functions. The page asks the worker to evaluate those of a lesson.
    lessons: JSON.parse(JSON.stringify(pack.lessons ?? [])) as Lesson[],
    stories: (pack.stories ?? [])
      .filter(({ scenario }) => pack.scenarios.includes(scenario))
      .map((story) => ({ ...story, scenario: story.scenario.name })),
    playground: playgroundSpec(pack),
    scenarios: pack.scenarios
      .filter(({ once }) => once !== true)
      .map(({ name, description, sizes = [], cluster }) => ({
        name,
        description,
        sizes,
        sizeParam: cluster?.size,
      })),
    bugs: pack.bugs
      .filter(isSwitch)
      .map(({ id, title, lesson, scenarios }) => ({ id, title, lesson, scenarios })),
  };
}
