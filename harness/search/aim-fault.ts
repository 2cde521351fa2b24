/**
 * Aims one fault at something that happened in a run. Most bugs need a fault between two particular
 * steps, which a fault at a random time rarely hits.
 */
import type { FaultAction, Random } from '../../sim/index.ts';
import type { AutoFaultKind } from '../define/auto-faults.ts';
import type { Plan } from '../define/plan.ts';
import { AIMED, type Tolerance } from '../define/tolerance.ts';
import { groupBy } from '../group-by.ts';
import { lasting, logUniform, longestFaultMs, withDeadline } from './durations.ts';
import type { Observer, SentMessage } from './observer.ts';

/** A plan, with what was observed when it ran. */
export interface ObservedPlan {
  readonly plan: Plan;
  readonly seen: Observer;
  readonly tolerance: Tolerance;
}

/** The inputs of a recipe. */
interface Aim {
  readonly random: Random;
  readonly id: string;
  /** The duration of the fault. */
  readonly ms: number;
  /** The longest duration that a fault may have. */
  readonly limitMs: number;
  /** The start of the previous aimed fault, or 0. */
  readonly fromUs: number;
  /** The messages that were sent since then. */
  readonly messages: readonly SentMessage[];
  /** The nodes that this kind of fault may affect. */
  readonly allowed: readonly string[];
  readonly all: readonly string[];
  /** Picks a message, or returns undefined if the run had none. */
  message(): SentMessage | undefined;
  step(): Observer['steps'][number] | undefined;
}

type Recipe = (aim: Aim) => FaultAction | FaultAction[] | undefined;

/** Picks one end of a message, and a time just after the message was sent. */
function nodeAt(aim: Aim): { node: string; atUs: number } | undefined {
  const message = aim.message();
  if (message === undefined) return undefined;
  const node = aim.random.pick([message.from, message.to]);
  return aim.allowed.includes(node) ? { node, atUs: message.atUs + 1 } : undefined;
}

/** Selects one message, or the messages of its type or link, from the time when it was sent. */
function messagesAt(aim: Aim): (ReturnType<typeof lasting> & Link & { id: string }) | undefined {
  const { random, id, allowed, all, ms } = aim;
  const message = aim.message();
  if (message === undefined) return undefined;
  const { from, to, type, atUs } = message;
  if (!all.includes(from) || !all.includes(to)) return undefined;
  if (!allowed.includes(from) && !allowed.includes(to)) return undefined;
  const one = { id, from, to, types: [type], ...lasting(atUs - (atUs % 1000), 1) };
  const longer = { ...one, ...lasting(atUs - (atUs % 1000), ms) };
  const toAll = allowed.includes(from) ? { ...longer, to: undefined } : longer;
  return random.pick([one, one, one, longer, toAll, { ...longer, types: undefined }]);
}

interface Link {
  readonly from: string;
  readonly to: string | undefined;
  readonly types: string[] | undefined;
}

/**
 * Selects all messages from the start of the run or of the previous fault. A race among many
 * messages is found sooner by disturbing each a little than by aiming at one.
 */
function allMessages(aim: Aim): (ReturnType<typeof lasting> & { id: string }) | undefined {
  const { id, allowed, all, fromUs, limitMs } = aim;
  return allowed.length < all.length ? undefined : { id, ...lasting(fromUs, limitMs) };
}

/**
 * Delays all messages, or only some. Equal treatment keeps the nodes roughly in step, whereas a few
 * stragglers outlast timeouts, and are overtaken by whole operations.
 */
function delayAll(aim: Aim): FaultAction | undefined {
  const { random, ms, limitMs } = aim;
  const messages = allMessages(aim);
  if (messages === undefined) return undefined;
  if (random.chance(3, 4)) {
    const longMs = Math.ceil(limitMs / 2 ** random.between(1, 6));
    return { ...messages, kind: 'delay', extraMs: [0, longMs], ppm: drawShare(random) };
  }
  const maxMs = random.chance(1, 2) ? ms : logUniform(ms, random);
  return { ...messages, kind: 'delay', extraMs: [0, maxMs] };
}

function loseSome(aim: Aim): FaultAction | undefined {
  const messages = allMessages(aim);
  return messages && { ...messages, kind: 'loss', ppm: drawShare(aim.random) };
}

/** The maximum number of crashes in {@link restartsAfterSending}. */
const MAX_RESTARTS = 12;

/**
 * Restarts nodes for a microsecond each time that they have sent certain types of message. This
 * barely changes a run, unless a node has promised something that it has not saved.
 */
function restartsAfterSending(aim: Aim): FaultAction[] | undefined {
  const { random, id, allowed, messages } = aim;
  const first = aim.message();
  if (first === undefined) return undefined;
  const types = [...new Set(messages.map(({ type }) => type))];
  const chosen = types.filter((type) => type === first.type || random.chance(1, 3));
  const fromUs = random.chance(1, 2) ? 0 : first.atUs;
  const sent = messages.filter(
    ({ from, type, atUs }) => atUs >= fromUs && allowed.includes(from) && chosen.includes(type),
  );
  // A broadcast needs only one restart.
  const once = [...new Map(sent.map((one) => [`${one.from} ${one.atUs}`, one])).values()];
  if (once.length === 0) return undefined;
  return once.slice(0, MAX_RESTARTS).map(({ from, atUs }, i) => {
    return { id: `${id}.${i + 1}`, kind: 'crash', node: from, ...lasting(atUs + 1, 0.001) };
  });
}

const RECIPES: Readonly<Record<AutoFaultKind, Recipe>> = {
  crash(aim) {
    const { random, id, allowed } = aim;
    // A quick restart lets a node meet the messages and leases of its previous incarnation.
    const ms = random.chance(1, 3) ? Math.min(aim.ms, random.between(1, 5)) : aim.ms;
    const step = random.chance(1, 2) ? aim.step() : undefined;
    if (step !== undefined) {
      const { node, life, call, atUs } = step;
      const place = { node, life, call, when: random.pick(['before', 'after'] as const) };
      const atMs = Math.floor(atUs / 1000);
      if (!allowed.includes(node)) return undefined;
      return { id, kind: 'crash-point', atMs, ...place, downMs: ms };
    }
    const at = nodeAt(aim);
    const node = random.chance(1, 8) ? allowed : at?.node;
    return at && { id, kind: 'crash', node: node!, ...lasting(at.atUs, ms) };
  },
  pause(aim) {
    const at = nodeAt(aim);
    return at && { id: aim.id, kind: 'pause', node: at.node, ...lasting(at.atUs, aim.ms) };
  },
  partition(aim) {
    const { random, id, allowed, all, ms } = aim;
    const at = nodeAt(aim);
    if (at === undefined) return undefined;
    const odds = random.below(3);
    const inside = allowed.filter((node) => node === at.node || random.chance(odds, 5));
    const outside = all.filter((node) => !inside.includes(node));
    if (outside.length === 0) return undefined;
    const atUs = Math.max(0, at.atUs - random.below(2));
    return { id, kind: 'partition', groups: [inside, outside], ...lasting(atUs, ms) };
  },
  loss(aim) {
    const noise = aim.random.chance(1, 4) ? loseSome(aim) : undefined;
    if (noise !== undefined) return noise;
    const messages = messagesAt(aim);
    return messages && { ...messages, kind: 'loss', ppm: 1_000_000 };
  },
  delay(aim) {
    const noise = aim.random.chance(1, 4) ? delayAll(aim) : undefined;
    if (noise !== undefined) return noise;
    const messages = messagesAt(aim);
    return messages && { ...messages, kind: 'delay', extraMs: [aim.ms, aim.ms] };
  },
  duplicate(aim) {
    const noise = aim.random.chance(1, 4) ? allMessages(aim) : undefined;
    if (noise !== undefined)
      return { ...noise, kind: 'duplicate', ppm: drawShare(aim.random), laterMs: [0, aim.ms] };
    const messages = messagesAt(aim);
    const laterMs = [aim.ms, aim.ms] as const;
    return messages && { ...messages, kind: 'duplicate', ppm: 1_000_000, laterMs };
  },
  clock(aim) {
    const at = nodeAt(aim);
    const offsetMs = aim.random.pick([aim.ms, -aim.ms]);
    return at && { id: aim.id, kind: 'clock', node: at.node, atMs: at.atUs / 1000, offsetMs };
  },
};

/** A recipe fails if it picks a node that it may not affect, so several are tried. */
const ATTEMPTS = 40;

/**
 * Returns the plan with one more fault or series of restarts, or undefined if the run offers
 * nothing to aim at.
 * @param kinds the kinds to choose from
 */
export function withAimedFault(
  observed: ObservedPlan,
  kinds: readonly AutoFaultKind[],
  random: Random,
): Plan | undefined {
  const drawAim = aimsAt(observed, random);
  for (let attempt = 0; attempt < ATTEMPTS && kinds.length > 0; attempt++) {
    const kind = random.pick(kinds);
    const isSeries = kind === 'crash' && random.chance(1, 3);
    const added = (isSeries ? restartsAfterSending : RECIPES[kind])(drawAim(kind));
    const plan = added && withFaults(observed, [added].flat());
    if (plan !== undefined) return plan;
  }
  return undefined;
}

/**
 * Returns the plan with other random streams and an unreliable network: random delays, and often
 * random losses. This finds races that need more late and lost messages than can be aimed one by
 * one. Returns undefined if the settings do not allow it.
 */
export function withRandomNetwork(observed: ObservedPlan, random: Random): Plan | undefined {
  const drawAim = aimsAt(observed, random);
  const delays = delayAll(drawAim('delay'));
  const isLossy = random.chance(2, 3);
  const losses = isLossy ? loseSome(drawAim('loss', delays === undefined ? 1 : 2)) : undefined;
  const added = [delays, losses].filter((fault) => fault !== undefined);
  const plan = added.length === 0 ? undefined : withFaults(observed, added);
  return plan && { ...plan, streamSeed: `${plan.streamSeed}/${random.uint32()}` };
}

/** Returns the plan with more faults, or undefined if the protocol does not tolerate them. */
function withFaults(
  { plan, tolerance }: ObservedPlan,
  added: readonly FaultAction[],
): Plan | undefined {
  const faults = [...plan.faults, ...added.map((fault) => withDeadline(fault, tolerance))];
  if (!tolerance.allows({ ...plan, faults })) return undefined;
  // A scenario that waits after healing cannot know for how long its messages were delayed.
  return { ...plan, faults, flushOnHeal: true };
}

/** Returns an unused ID for the `nth` fault to add. The IDs of a shrunk plan have gaps. */
export function nextFaultId({ faults }: Plan, nth: number = 1): string {
  const used = faults
    .filter(({ id }) => id.startsWith(AIMED))
    .map(({ id }) => Number.parseInt(id.slice(AIMED.length), 10) || 0);
  return `${AIMED}${Math.max(faults.length, ...used) + nth}`;
}

/** Returns a function that draws the inputs of a recipe for the `nth` fault to add to a plan. */
function aimsAt(
  { plan, seen, tolerance }: ObservedPlan,
  random: Random,
): (kind: AutoFaultKind, nth?: number) => Aim {
  // A fault before the previous one would change the run that the previous one was aimed at.
  const previous = plan.faults.at(-1);
  const fromUs = previous?.id.startsWith(AIMED) === true ? Math.round(previous.atMs * 1000) : 0;
  const isOpen = ({ atUs }: { atUs: number }): boolean => atUs >= fromUs;
  const messages = seen.messages.filter(isOpen);
  const message = pickerOf(messages, random);
  const step = pickerOf(seen.steps.filter(isOpen), random);
  const timersMs = [...seen.timersMs].toSorted((a, b) => b - a);
  const limitMs = longestFaultMs(tolerance, seen);
  const all = tolerance.limits.nodes.map(({ id }) => id);
  const shared = { random, limitMs, fromUs, all, messages, message, step };
  return (kind, nth = 1) => ({
    ...shared,
    id: nextFaultId(plan, nth),
    ms: drawDuration(timersMs, limitMs, random),
    allowed: tolerance.targetsOf(kind),
  });
}

/**
 * Returns a function that picks a type and then an item of that type, so that heartbeats do not
 * crowd out the rare messages of an election or a recovery. Early items are preferred, because they
 * overlap the previous fault and leave time for the consequences to show.
 */
function pickerOf<T extends { readonly type: string }>(
  items: readonly T[],
  random: Random,
): () => T | undefined {
  const groups = [...groupBy(items, ({ type }) => type).values()];
  return () => {
    if (groups.length === 0) return undefined;
    const group = random.pick(groups);
    return random.chance(1, 2) ? random.pick(group) : group[logUniform(group.length, random) - 1];
  };
}

/**
 * Draws a duration in ms. Some are a little longer than one of the run's timers. The others cover
 * all scales, because a deadline that the code compares with a clock has no timer.
 * @param timersMs the durations of the run's timers, longest first
 */
function drawDuration(timersMs: readonly number[], limitMs: number, random: Random): number {
  const [longestMs = 0] = timersMs;
  if (longestMs === 0 || random.chance(2, 3)) return logUniform(limitMs, random);
  const timerMs = random.chance(1, 2) ? longestMs : random.pick(timersMs);
  return Math.min(limitMs, timerMs + logUniform(2 * Math.min(timerMs, limitMs), random));
}

/** Draws a share of all messages, in parts per million. */
function drawShare(random: Random): number {
  return random.pick([100_000, 250_000, 400_000]);
}
