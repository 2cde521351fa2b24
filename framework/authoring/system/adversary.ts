/**
 * Untrusted nodes. A liar runs the code under test, and the network replaces some of its messages
 * with lies that are derived from them (falsify.ts). The receivers of one multicast may get the
 * same lie, different lies or the truth. The plan lists the lies, so that shrinking can remove
 * them.
 */
import { z } from 'zod';
import { pack, type OutgoingMessage, type Random } from '../../../sim/index.ts';
import type { ClientPlan } from '../../definitions/define/plan.ts';
import type { RunState, Tester } from '../../definitions/define/tester.ts';
import {
  type Falsehood,
  Falsifier,
  LIE_KINDS,
  type LieKind,
  MALFORMED_KINDS,
  type Reseal,
} from './falsify.ts';

/** The nodes of a system that may lie, and what they can sign. */
export interface Adversary<P, O> {
  /** Returns the sets of nodes that may lie together. Each set takes a turn. */
  coalitions(params: P): readonly (readonly string[])[];
  /**
   * Returns the function that repairs signatures and hashes after a change, with only the keys that
   * `liars` hold. Default: nothing is repaired.
   */
  reseal?(observer: O, liars: readonly string[]): Reseal;
  /** The types of message to falsify: a method, or `<method>.reply`. Default: all. */
  readonly types?: readonly string[] | undefined;
  /** Called for every lie, so that the observer can tell when an accusation is justified. */
  onLie?(observer: O, lie: Lie): void;
}

/** A false message that a liar is about to send. */
export interface Lie {
  readonly from: string;
  readonly to: string;
  readonly type: string;
  readonly honest: unknown;
  readonly value: unknown;
}

/** The ID of the plan entry that lists the lies. It has the form of a client's plan. */
export const ADVERSARY = 'adversary';

/** The activity counter for false messages. */
export const LIES = 'lies';

/** One period in which a node falsifies one in `oneIn` of its messages in one way. */
const lieIntent = z.strictObject({
  op: z.enum([...LIE_KINDS, ...MALFORMED_KINDS]),
  node: z.string(),
  /** The receivers of the lies. Default: all nodes. */
  to: z.array(z.string()).optional(),
  fromMs: z.int().min(0),
  untilMs: z.int().min(0),
  oneIn: z.int().min(1),
  /** Names the period's random stream, so that removing one period does not change the others. */
  stream: z.string(),
});

const PERIODS_PER_LIAR = 8;

/**
 * Draws the lies of one run, which end by `endMs`.
 * @param nodes all nodes of the run. In some runs the liars deceive only a part of them, so that
 *   the others see nothing suspicious.
 */
export function drawLies(
  random: Random,
  liars: readonly string[],
  nodes: readonly string[],
  endMs: number,
  allowed: readonly LieKind[] = LIE_KINDS,
): ClientPlan {
  const others = random.shuffle(nodes.filter((id) => !liars.includes(id)));
  const victims = random.chance(1, 3) ? { to: others.slice(Math.floor(others.length / 3)) } : {};
  // Use few kinds in each run, because a crude lie often hides what a subtle one would reveal.
  const kinds = random.shuffle(allowed).slice(0, random.between(1, allowed.length));
  const intents = liars.flatMap((node) =>
    Array.from({ length: PERIODS_PER_LIAR }, (_, i) => {
      const fromMs = random.below(random.pick([Math.ceil(endMs / 4), endMs]));
      const untilMs = random.between(fromMs + 1, endMs);
      const oneIn = random.pick([1, 3, 10]);
      const stream = `${node}/${i}`;
      return { op: random.pick(kinds), node, ...victims, fromMs, untilMs, oneIn, stream };
    }),
  );
  return { id: ADVERSARY, settings: {}, intents };
}

/** Returns the nodes that tell derived lies in this run. Invariants apply only to other nodes. */
export function liarsOf({ plan }: Pick<RunState, 'plan'>): string[] {
  const { intents = [] } = plan.clients.find(({ id }) => id === ADVERSARY) ?? {};
  return [...new Set(intents.map((intent) => String(intent['node'])))];
}

/** Makes the network tell the lies that the plan lists. */
export function startLying<O>(
  t: Tester<unknown, unknown>,
  adversary: Adversary<never, O>,
  observer: O,
): void {
  const entry = t.clients.find(({ id }) => id === ADVERSARY);
  if (entry === undefined) return;
  const { network, streams, kernel } = t.world;
  const periods = t.intentsOf(entry, lieIntent);
  const endMs = Math.max(0, ...periods.map(({ untilMs }) => untilMs));
  const liars = liarsOf(t);
  const reseal = adversary.reseal?.(observer, liars) ?? ((changed): object => changed);
  const falsifier = new Falsifier();
  /** The latest lie of each period, and the honest message that it replaced, as JSON. */
  const latest = new Map<string, { readonly honest: string; readonly lie: Falsehood }>();
  let isSendingCopy = false;

  const lieIn = ({ sender, to, type, isOneWay }: OutgoingMessage, honest: unknown): unknown => {
    const { id: from, incarnation } = sender;
    const nowMs = t.now();
    for (const period of periods) {
      const { op, node, fromMs, untilMs, oneIn, stream } = period;
      if (node !== from || nowMs < fromMs || nowMs >= untilMs) continue;
      if (period.to?.includes(to) === false) continue;
      const random = streams.stream(`lies/${stream}`);
      const json = JSON.stringify([type, honest]);
      const earlier = latest.get(stream);
      // Often repeat a lie to the next receiver, because some lies need a quorum of believers.
      const isRepeated = earlier?.honest === json && random.chance(1, 2);
      if (!isRepeated && !random.chance(1, oneIn)) continue;
      const lie = isRepeated
        ? earlier.lie
        : falsifier.falsify(op, { type, value: honest }, random, reseal);
      if (lie === undefined) continue;
      latest.set(stream, { honest: json, lie });
      t.count(LIES);
      adversary.onLie?.(observer, { from, to, type, honest, value: lie.value });
      const text = `lies to ${to} in ${type}: ${lie.change}`;
      kernel.addTraceRecord({ kind: 'log', node: from, incarnation, label: 'log', text });
      if (isOneWay && random.chance(1, 3)) {
        isSendingCopy = true;
        network.send(sender, to, type, honest);
        isSendingCopy = false;
      }
      return lie.value;
    }
    return honest;
  };

  network.tap(({ from, to, type, value }) => {
    if (t.now() >= endMs) return;
    if (liars.includes(to) && !liars.includes(from)) falsifier.remember(type, value);
  });
  network.rewriter = (message) => {
    const { sender, type, value } = message;
    if (isSendingCopy || !liars.includes(sender.id) || t.now() >= endMs) return value;
    const honest = pack(value).value;
    const sent = adversary.types?.includes(type) === false ? honest : lieIn(message, honest);
    falsifier.remember(type, honest);
    return sent;
  };
}
