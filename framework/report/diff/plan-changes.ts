import { describeFault, type MessageOverride, profileByName } from '../../../sim/index.ts';
import type { ClientPlan, Plan } from '../../definitions/define/plan.ts';
import { fieldsText } from '../../common/value-text.ts';
import { toJson } from '../json.ts';

/** One difference between two plans. `a` or `b` is undefined if that plan lacks the item. */
export interface PlanChange {
  /** The kind of plan item that changed. The output lists only a few changes of each kind. */
  readonly sort: 'world' | 'param' | 'fault' | 'client' | 'override';
  /** The name of the item, such as a fault's ID. */
  readonly what: string;
  readonly a: string | undefined;
  readonly b: string | undefined;
}

type Entry = readonly [what: string, text: string];

/** Lists the differences between two plans. `seed` is ignored, because it only labels a run. */
export function planChanges(a: Plan, b: Plan): PlanChange[] {
  return [
    ...changes('world', worldOf(a), worldOf(b)),
    ...changes('param', paramsOf(a), paramsOf(b)),
    ...changes('fault', faultsOf(a), faultsOf(b)),
    ...changes('fault', skippedOf(a), skippedOf(b)),
    ...clientChanges(a.clients, b.clients),
    ...changes('override', a.overrides.map(overrideEntry), b.overrides.map(overrideEntry)),
  ];
}

function worldOf(plan: Plan): Entry[] {
  const { scenario, streamSeed, profile, disk, clocks, hardware, ties, code = {} } = plan;
  const { scenarioFile, impl, specimen: bug, hash, runtime } = code;
  const hasChosenClocks = plan.hasChosenClocks?.toString();
  const named = { scenario, profile, disk, clocks, hardware, ties, streamSeed };
  const codeOf = {
    'scenario file': scenarioFile,
    implementation: impl,
    bug,
    'code hash': hash,
    toolchain: runtime?.version,
    'environment variables': runtime && JSON.stringify(runtime.variables),
  };
  return Object.entries({ ...named, hasChosenClocks, ...codeOf }).flatMap(([what, value]) =>
    value === undefined ? [] : [[what, value]],
  );
}

function paramsOf({ params }: Plan): Entry[] {
  return Object.entries(params).map(([name, value]) => [name, toJson(value)]);
}

function skippedOf({ skipped = [] }: Plan): Entry[] {
  return skipped.map((name) => [name, 'skipped']);
}

function faultsOf({ faults, profile }: Plan): Entry[] {
  const { style } = profileByName(profile);
  return faults.map((action) => {
    const { id, atMs, untilMs } = action;
    const until = untilMs === undefined ? '' : ` to ${untilMs}`;
    return [id, `${describeFault(action, style)}, at ${atMs}${until} ms`];
  });
}

function overrideEntry({ link, type, n, fate }: MessageOverride): Entry {
  return [`${link} ${type} #${n}`, fieldsText(fate)];
}

/** Returns the added, removed and changed entries, in the order of `a` and then of `b`. */
function changes(sort: PlanChange['sort'], a: readonly Entry[], b: readonly Entry[]): PlanChange[] {
  const [inA, inB] = [new Map(a), new Map(b)];
  return [...new Set([...inA.keys(), ...inB.keys()])]
    .map((what) => ({ sort, what, a: inA.get(what), b: inB.get(what) }))
    .filter((change) => change.a !== change.b);
}

function clientChanges(a: readonly ClientPlan[], b: readonly ClientPlan[]): PlanChange[] {
  const ids = [...new Set([...a, ...b].map(({ id }) => id))];
  return ids.flatMap((id) => {
    const [inA, inB] = [a, b].map((clients) => clients.find((client) => client.id === id));
    if (inA === undefined || inB === undefined) {
      return changes('client', wholeClient(inA), wholeClient(inB));
    }
    const settings = (client: ClientPlan): Entry[] => [
      [`${id} settings`, fieldsText(client.settings)],
    ];
    return [...changes('client', settings(inA), settings(inB)), ...intentChanges(inA, inB)];
  });
}

function wholeClient(client: ClientPlan | undefined): Entry[] {
  return client === undefined ? [] : [[client.id, `${client.intents.length} operations`]];
}

/** Compares two clients' planned operations, after skipping their common prefix and suffix. */
function intentChanges(a: ClientPlan, b: ClientPlan): PlanChange[] {
  const [ofA, ofB] = [a, b].map(({ intents }) => intents.map((intent) => fieldsText(intent)));
  if (ofA === undefined || ofB === undefined) return [];
  const least = Math.min(ofA.length, ofB.length);
  let start = 0;
  while (start < least && ofA[start] === ofB[start]) start++;
  let end = 0;
  while (end < least - start && ofA.at(-1 - end) === ofB.at(-1 - end)) end++;
  const [middleA, middleB] = [ofA, ofB].map((list) => list.slice(start, list.length - end));
  const length = Math.max(middleA?.length ?? 0, middleB?.length ?? 0);
  return Array.from({ length }, (_, i) => ({
    sort: 'client',
    what: `${a.id} operation ${start + i + 1}`,
    a: middleA?.[i],
    b: middleB?.[i],
  }));
}
