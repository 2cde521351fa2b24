/**
 * Restarts nodes at the moment at which an outage starts. A restart alone is mostly harmless,
 * because another node soon repeats what the restarted one has forgotten.
 */
import type { FaultAction } from '../../../../sim/index.ts';
import { exposedTargets } from '../exposure.ts';
import { logUniform } from './durations.ts';
import type { Injector, Strategy } from './injector.ts';
import type { NodeEffect } from './observer.ts';
import { RESTART_MS } from './site-faults.ts';

const OUTAGES: readonly FaultAction['kind'][] = ['partition', 'cut', 'clog', 'pause'];

function crashTargets({ survey, tolerance }: Injector): string[] {
  return exposedTargets({ seen: survey, tolerance }, 'crash');
}

/** Whenever an earlier strategy of the run starts an outage, restarts some nodes with it. */
export const restartsInOutages: Strategy = (injector) => {
  const { random, plan, world } = injector;
  const targets = crashTargets(injector);
  const odds = random.pick([2, 3, 4]);
  let known = plan.faults.length;
  let left = random.pick([1, 1, 2, 8]);
  const restartIfNew = (): undefined => {
    if (known === plan.faults.length) return;
    const outage = plan.faults.slice(known).find(({ kind }) => OUTAGES.includes(kind));
    if (outage !== undefined && left-- > 0) {
      const afterUs = Math.max(0, Math.round(1000 * outage.atMs) - world.kernel.now - 1);
      for (const node of targets)
        if (random.chance(1, odds)) injector.addAfter(afterUs, { kind: 'crash', node }, RESTART_MS);
    }
    known = plan.faults.length;
  };
  return { onStep: restartIfNew, onMessage: restartIfNew };
};

/** Draws a duration from half a timeout to 16 timeouts. Each power of two is equally likely. */
function drawLongMs(injector: Injector): number {
  const low = 2 ** injector.random.between(-1, 3);
  return injector.drawMs(low, 2 * low);
}

/**
 * Draws a step that sends a message, and returns a function that recognizes it. Each kind of step
 * is equally likely, except that half of the draws take a reply to a client. A random time would
 * mostly fall into the first election, or between operations.
 */
function drawMoment({ random, survey, clients }: Injector): (step: NodeEffect) => boolean {
  const kinds = [...Map.groupBy(survey.messages, ({ step }) => step).values()];
  const replies = kinds.filter(([first]) => clients.includes(first!.to));
  if (kinds.length === 0) return () => false;
  const alike = random.pick(replies.length > 0 && random.chance(1, 2) ? replies : kinds);
  let before = random.below(alike.length);
  return ({ kind }) => kind === alike[0]!.step && before-- === 0;
}

/**
 * Returns the most frequent type of message that only one server sends to the others, and that
 * therefore identifies a leader. It skips the first half of the run, which has the first election.
 */
function leadersType({ survey: { messages }, servers }: Injector): string | undefined {
  const inner = messages.filter(({ from, to }) => servers.includes(from) && servers.includes(to));
  return [...Map.groupBy(inner.slice(inner.length >> 1), ({ type }) => type).values()]
    .filter((alike) => alike.every(({ from }) => from === alike[0]!.from))
    .toSorted((a, b) => b.length - a.length)[0]?.[0]!.type;
}

/**
 * Isolates or crashes the leader, and restarts many of the other nodes at the same moment. Up to
 * two successors are then lost soon after they take over. Each loss ends the previous one.
 */
export const lostLeaders: Strategy = (injector) => {
  const { random, world, servers } = injector;
  const [, latencyUs] = world.network.profile.latencyUs;
  const leaderType = leadersType(injector);
  const isDue = drawMoment(injector);
  const restartsAll = random.chance(1, 2);
  const prefersCrash = random.chance(1, 4);
  let successors = random.pick([0, 1, 1, 1, 2]);
  let leader: string | undefined;
  let away: { readonly node: string; readonly fault: FaultAction } | undefined;
  const remove = (node: string, afterUs: number): void => {
    const ms = successors > 0 ? injector.drawMs(4, 16) : drawLongMs(injector);
    const others = servers.filter((id) => id !== node);
    const crash = (): FaultAction | undefined =>
      injector.addAfter(afterUs, { kind: 'crash', node }, ms);
    const isolate = (): FaultAction | undefined =>
      others.length === 0
        ? undefined
        : injector.addAfter(afterUs, { kind: 'partition', groups: [[node], others] }, ms);
    const fault = prefersCrash ? (crash() ?? isolate()) : (isolate() ?? crash());
    if (fault === undefined) return;
    if (away !== undefined) injector.end(away.fault, fault.atMs);
    away = { node, fault };
  };
  const loseFirst = (lost: string): void => {
    const afterUs = random.chance(1, 2) ? 0 : latencyUs;
    remove(lost, afterUs);
    for (const node of random.shuffle(crashTargets(injector))) {
      if (node === lost || !(restartsAll || random.chance(1, 2))) continue;
      const ms = random.chance(1, 8) ? drawLongMs(injector) : RESTART_MS;
      injector.addAfter(afterUs, { kind: 'crash', node }, ms);
    }
  };
  return {
    onStep(step) {
      const { node, peer = '', kind } = step;
      const isInner = servers.includes(node) && servers.includes(peer);
      const leads = isInner && leaderType !== undefined && kind.endsWith(`>${leaderType}`);
      if (leads) leader = node;
      if (away === undefined) {
        if (!isDue(step)) return;
        const own = [node, peer].find((id) => servers.includes(id));
        const lost = random.chance(3, 4) ? (leader ?? own) : own;
        if (lost !== undefined) loseFirst(lost);
      } else if (leads && successors > 0 && node !== away.node && world.now() >= away.fault.atMs) {
        successors--;
        // Half of the successors are sure to get their first round trip through.
        const spareUs = random.chance(1, 2) ? 2 * latencyUs : 0;
        remove(node, spareUs + logUniform(1000 * injector.timeoutMs, random));
      }
    },
  };
};
