/** Turns a protocol's diagnosis, which knows only the trace, into starting points in the code. */
import type { Dependencies, Recording, CodeSite, Start } from './recording.ts';
import type { Diagnosis, Pointer } from '../pack/diagnosis.ts';

type LocatedStep = Dependencies & { readonly site: CodeSite };

/** A step is looked for at most this many of a node's events away. */
const EVENTS_MAX = 10;

/** Returns the recording with a diagnosis added to its findings. */
export function withDiagnosis(recording: Recording, diagnosis: Diagnosis | undefined): Recording {
  if (diagnosis === undefined) return recording;
  const { findings = [], starts = [], related = [] } = recording;
  const { finding, pointers = [] } = diagnosis;
  const pointed = pointers.flatMap((pointer) => startAt(recording, pointer) ?? []);
  return {
    ...recording,
    findings: [...findings, finding],
    related: [...related, ...(diagnosis.related ?? []), ...pointers.map(({ event }) => event)],
    starts: starts.length > 0 ? starts : pointed.slice(0, 1),
  };
}

/**
 * Returns the diagnosis for a recording of only the start of a stall. Its finding is about the
 * whole run, and it points to the same kind of step in an earlier round.
 */
export function diagnosisOfPart(
  whole: Diagnosis | undefined,
  part: Diagnosis | undefined,
): Diagnosis | undefined {
  const pointers = part?.pointers?.filter(({ role }) =>
    whole?.pointers?.some((one) => one.role === role),
  );
  return whole && { finding: whole.finding, pointers };
}

/** Returns undefined if the step was not recorded. */
export function startAt({ events, sites }: Recording, pointer: Pointer): Start | undefined {
  const own = events.findLast(({ event, node }) =>
    pointer.node === undefined
      ? event === pointer.event
      : node === pointer.node && event <= pointer.event,
  );
  if (own === undefined) return undefined;
  const ofNode = events.filter(({ node }) => node === own.node);
  const at = ofNode.indexOf(own);
  const stepsIn = (before: number, after: number): LocatedStep[] =>
    ofNode
      .slice(Math.max(0, at - before), at + after + 1)
      .flatMap(({ steps, dependencies = [] }) =>
        dependencies.map((step, i) => ({ ...step, site: sites[steps[i]![0]]! })),
      );
  const step = chooseStep(stepsIn, pointer);
  return step && { step: step.id, remark: pointer.remark };
}

/** @param stepsIn returns the steps of the event, and of some of the node's events around it */
function chooseStep(
  stepsIn: (before: number, after: number) => LocatedStep[],
  pointer: Pointer,
): LocatedStep | undefined {
  const steps = stepsIn(0, 0);
  const conditions = steps.filter(({ site }) => site.kind === 'condition');
  switch (pointer.role) {
    case 'write':
      return stepsIn(EVENTS_MAX, 0).findLast(({ writes }) =>
        writes.some(({ name }) => pointer.field.test(name)),
      );
    case 'reaction': {
      const test = conditions.find(({ reads }) => reads.some((r) => pointer.field.test(r.name)));
      return test && reactionTo(steps.slice(steps.indexOf(test)));
    }
    case 'decision': {
      const within = steps[0]?.site.within;
      return conditions.findLast(({ site }) => site.within === within) ?? conditions.at(-1);
    }
    case 'call':
      return steps.findLast(({ site }) => pointer.code.test(site.text));
    case 'caller': {
      const earlier = stepsIn(EVENTS_MAX, 0);
      const entry = earlier.find(({ id }) => id === steps.at(-1)?.parent);
      return earlier.find(({ id }) => id === entry?.parent) ?? steps.at(-1);
    }
    case 'wait': {
      const rpc = steps.findLast(({ site }) => site.kind === 'wait' && site.awaits === 'reply');
      return rpc && waitAfter(rpc, stepsIn(EVENTS_MAX, EVENTS_MAX));
    }
  }
}

/**
 * Returns the next assignment of the first step's call or of its callees, before the call loops
 * back. If there is none, returns the last decision.
 */
function reactionTo([test, ...later]: readonly LocatedStep[]): LocatedStep | undefined {
  const [reaction, ids] = [[test!], new Set([test!.parent, test!.id])];
  for (const step of later) {
    if (!ids.has(step.parent)) continue;
    const isLoop = step.parent === test!.parent && step.site.line < test!.site.line;
    if (isLoop || step.site.awaits === 'reply') break;
    ids.add(step.id);
    reaction.push(step);
  }
  return (
    reaction.find(({ site }) => site.kind === 'assignment') ??
    reaction.findLast(({ site }) => site.kind === 'condition')
  );
}

/** Returns the next wait of the nearest function that has called or spawned an RPC, or the RPC. */
function waitAfter(rpc: LocatedStep, steps: readonly LocatedStep[]): LocatedStep {
  const positions = new Map(steps.map(({ id }, i) => [id as number | undefined, i]));
  for (
    let at = positions.get(rpc.parent);
    at !== undefined;
    at = positions.get(steps[at]!.parent)
  ) {
    const { site, parent } = steps[at]!;
    if (site.kind === 'function') continue;
    const wait = steps
      .slice(at)
      .find(
        (one) => one.parent === parent && one.site.kind === 'wait' && one.site.awaits !== 'lock',
      );
    if (wait !== undefined) return wait;
  }
  return rpc;
}
