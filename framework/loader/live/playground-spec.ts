import type { Pack } from '../../pack/pack.ts';
import type { RunSpec } from '../../pack/run-spec.ts';

/** Returns true if a pack has a scenario that the playground can run. */
export function isPlayable({ scenarios }: Pack): boolean {
  return scenarios.some(({ once }) => once !== true);
}

/**
 * Returns the run for free play with a solution that has not written some parts of a lab. Returns
 * undefined if the pack's usual run suits it.
 */
export function partialPlaygroundSpec(
  { labParts = [] }: Pack,
  unwritten: readonly string[],
): RunSpec | undefined {
  return labParts.find((_, i) => unwritten.includes(labParts[i + 1]?.name ?? ''))?.playground;
}

/** Returns the run that the playground opens for free play with a pack. */
export function playgroundSpec({ views = [], lessons = [], scenarios }: Pack): RunSpec {
  const [own] = views.flatMap((view) => (view.kind === 'cluster' ? (view.playground ?? []) : []));
  const playable = scenarios.filter(({ once }) => once !== true);
  const first =
    playable.find(({ name }) => name.endsWith('/quiet')) ?? playable[0] ?? scenarios[0]!;
  return own ?? lessons[0]?.run ?? { scenario: first.name, seed: '1' };
}

/**
 * Returns the part of a pack that runs an implementation with these exports. It has no lessons and
 * no known bugs, because they depend on the reference implementation. It has the scenarios of
 * `stories` instead.
 */
export function packForExports(
  pack: Pack,
  exported: readonly string[],
  stories: Pack['stories'] = [],
): Pack {
  const scenarios = [...pack.scenarios, ...stories.map(({ scenario }) => scenario)].filter(
    ({ layers, referenceOnlyReason, contract }) =>
      referenceOnlyReason === undefined &&
      contract?.isVariant !== true &&
      exported.some((name) => name in layers),
  );
  const { name, title, topic, summary, lab, labParts, views = [] } = pack;
  const fits = (scenario: string | undefined): boolean =>
    scenarios.some((one) => one.name === scenario);
  const fitting = views.map((view) =>
    view.kind === 'cluster' && !fits(view.playground?.scenario)
      ? { ...view, playground: undefined }
      : view,
  );
  return {
    name,
    title,
    topic,
    summary,
    lab,
    labParts,
    scenarios,
    stories,
    bugs: [],
    views: fitting,
  } as Pack;
}
