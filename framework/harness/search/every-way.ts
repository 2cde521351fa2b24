import type { FaultAction, MessageOverride } from '../../../sim/index.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { JobReport } from '../job/job.ts';

/** The changes to a plan that an exploration combines. */
export interface Scope {
  /**
   * Number of consecutive messages to vary. Each is delivered on time, delayed or dropped. Between
   * servers, the drop of a request or a one-way message cuts the link for `lateMs`.
   */
  readonly messages: number;
  /** Number of messages at the start of the run that are left unchanged. */
  readonly after: number;
  /** Extra delay of a late message, and duration of a link cut, in ms. */
  readonly lateMs: number;
  /**
   * Downtime of a node that crashes while the messages are sent, in ms. Undefined for no crashes.
   */
  readonly downMs?: number | undefined;
}

/** One variant of the plan, as a list of changes in the order in which they take effect. */
interface Variant {
  readonly overrides: readonly MessageOverride[];
  readonly faults: readonly FaultAction[];
  readonly hasCrash: boolean;
  /** Index of the first message that a further change may affect. */
  readonly next: number;
}

/** Runs plans and yields their reports in the same order. Yields undefined if interrupted. */
export type RunAll = (plans: Iterable<Plan>) => AsyncIterable<JobReport | undefined>;

/**
 * Runs every combination of the message delays, message losses and crashes that `scope` allows.
 * Variants with fewer changes run first, so the first failure has no unnecessary change. Delaying a
 * message lets other messages overtake it, so the order of messages varies too.
 * @param runAll must record each message's delay or loss (`recordFates`) and each node's calls to
 *   its env (`recordCalls`)
 */
export async function* everyWay(
  plan: Plan,
  scope: Scope,
  runAll: RunAll,
): AsyncGenerator<JobReport | undefined, void, void> {
  let variants: readonly Variant[] = [
    { overrides: [], faults: [], hasCrash: false, next: scope.after },
  ];
  while (variants.length > 0) {
    const more: Variant[] = [];
    let at = 0;
    for await (const report of runAll(variants.map((variant) => applyVariant(plan, variant)))) {
      yield report;
      if (report === undefined) return;
      more.push(...extendVariant(variants[at++]!, report, scope));
    }
    variants = more;
  }
}

function applyVariant(plan: Plan, { overrides, faults }: Variant): Plan {
  return {
    ...plan,
    overrides: [...plan.overrides, ...overrides],
    faults: [...plan.faults, ...faults],
  };
}

/**
 * Returns the variants that add one change to `variant`. The new change always comes later in the
 * run than the existing ones, so that no combination is generated twice.
 */
function extendVariant(variant: Variant, report: JobReport, scope: Scope): Variant[] {
  const { fates, calls = [] } = report;
  const { after, messages, lateMs, downMs } = scope;
  const end = Math.min(after + messages, fates.length);
  // Some scenarios add clients during the run, named like "c0.1". A fault cannot target those.
  const clients = (report.plan?.clients ?? []).map(({ id }) => id);
  const isClient = (node: string): boolean => clients.includes(node.split('.')[0]!);
  const variants: Variant[] = [];
  for (let i = variant.next; i < end; i++) {
    const message = fates[i]!;
    // Find the time at which message `i` was sent. Each env call records how many messages were
    // sent before it, so the last call with the count `i` is the one that sent the message.
    const atMs = calls.findLast(({ sent }) => sent === i)?.atMs;
    const id = `cut ${message.link}`;
    // The labs' network ties a reply to the link of its request, so a cut would not drop it.
    const isReply = message.type.endsWith('.reply');
    const isCut = !isReply && variant.faults.some((fault) => fault.id === id);
    if (atMs === undefined || isCut) continue;
    const usualUs = typeof message.fate === 'string' ? 0 : message.fate.delayUs;
    const late = { ...message, fate: { delayUs: usualUs + Math.round(lateMs * 1000) } };
    variants.push({ ...variant, overrides: [...variant.overrides, late], next: i + 1 });
    const [from, to] = message.link.split('>') as [string, string];
    if (isReply || isClient(from) || isClient(to)) {
      const lost: MessageOverride = { ...message, fate: 'drop' };
      variants.push({ ...variant, overrides: [...variant.overrides, lost], next: i + 1 });
    } else {
      const cut: FaultAction = { id, kind: 'cut', atMs, untilMs: atMs + lateMs, from, to };
      variants.push({ ...variant, faults: [...variant.faults, cut], next: i + 1 });
    }
  }
  if (variant.hasCrash || downMs === undefined) return variants;
  for (const { node, life, call, sent } of calls) {
    if (sent < variant.next || sent >= end || isClient(node)) continue;
    const id = `crash ${node}`;
    const crash: FaultAction = { id, kind: 'crash-point', atMs: 0, node, life, call, downMs };
    variants.push({ ...variant, faults: [...variant.faults, crash], hasCrash: true, next: sent });
  }
  return variants;
}
