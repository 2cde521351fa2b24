import type { MessageOverride, OverrideFate } from '../../../../sim/index.ts';
import type { ClientPlan, Plan } from '../../../definitions/define/plan.ts';
import { lowest } from './minimise.ts';
import type { Pass } from './passes.ts';
import { withClient, withOverride } from './edit-plan.ts';

/**
 * Simplifies each message override as long as the plan still fails. It first tries to just drop the
 * message, and otherwise finds the shortest delay in whole ms.
 */
export const simplerOverrides: Pass = async (plan, { fails }) => {
  let simplest = plan;
  for (const [i, { fate }] of plan.overrides.entries()) {
    const withFate = (simpler: OverrideFate): Plan => withOverride(simplest, i, { fate: simpler });
    for (const plain of plainFates(fate)) {
      if (!(await fails(withFate(plain)))) continue;
      simplest = withFate(plain);
      break;
    }
    const left = simplest.overrides[i]?.fate;
    if (typeof left !== 'object') continue;
    const delayedBy = (ms: number): Plan => withFate({ ...left, delayUs: ms * 1000 });
    const ms = Math.ceil(left.delayUs / 1000);
    const least = await lowest(ms, 1, (less) => fails(delayedBy(less)));
    if (least * 1000 < left.delayUs) simplest = delayedBy(least);
  }
  return simplest;
};

/**
 * Moves each override to the earliest message on its link for which the plan still fails. Later
 * passes can then remove the operations that sent the messages before the original one.
 */
export const earlierOverrides: Pass = async (plan, { fails }) => {
  let earliest = plan;
  for (const [i, { n }] of plan.overrides.entries()) {
    const at = (m: number): Plan => withOverride(earliest, i, { n: m });
    const earlier = await lowest(n, 0, async (m) => {
      const candidate = at(m);
      return !hasDuplicates(candidate.overrides) && (await fails(candidate));
    });
    if (earlier < n) earliest = at(earlier);
  }
  return earliest;
};

/** Returns simpler alternatives to an override's effect on its message, simplest first. */
function plainFates(fate: OverrideFate): OverrideFate[] {
  if (fate === 'drop') return [];
  if (fate === 'duplicate' || fate.and === undefined) return ['drop'];
  return [...new Set<OverrideFate>(['drop', fate.and]), { delayUs: fate.delayUs }];
}

/** The assumed maximum number of messages of one type that one operation sends on a link. */
const MAX_MESSAGES_PER_INTENT = 4;

/**
 * Removes operations from clients whose messages have overrides. An override identifies its message
 * by sequence number, and removing an operation lowers the numbers of the client's later messages.
 * The numbers in the overrides are therefore lowered too. Several amounts are tried, because it is
 * unknown how many messages the removed operation sent.
 */
export const earlierIntents: Pass = async (plan, { fails }) => {
  let fewer = plan;
  for (const [i, { id, intents }] of plan.clients.entries()) {
    const isOwn = ({ link }: MessageOverride): boolean => link.split('>').includes(id);
    if (!plan.overrides.some(isOwn)) continue;
    for (let at = intents.length - 1; at >= 0; at--) {
      const rest = (fewer.clients[i] as ClientPlan).intents.toSpliced(at, 1);
      for (let by = 1; by <= MAX_MESSAGES_PER_INTENT; by++) {
        const overrides = fewer.overrides.map((override) =>
          isOwn(override) ? { ...override, n: Math.max(0, override.n - by) } : override,
        );
        const candidate = { ...withClient(fewer, i, { intents: rest }), overrides };
        if (hasDuplicates(overrides) || !(await fails(candidate))) continue;
        fewer = candidate;
        break;
      }
    }
  }
  return fewer;
};

/** Returns true if two overrides refer to the same message. */
export function hasDuplicates(overrides: readonly MessageOverride[]): boolean {
  const names = overrides.map(({ link, type, n }) => `${link} ${type} ${n}`);
  return new Set(names).size < names.length;
}
