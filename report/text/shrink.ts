import pc from 'picocolors';
import {
  describeFault,
  type FaultAction,
  type MessageOverride,
  profileByName,
} from '../../sim/index.ts';
import { fieldsText } from '../../harness/value-text.ts';
import type { Plan } from '../../harness/define/plan.ts';
import type { Run } from '../../harness/run/run-plan.ts';
import type { PlanSize } from '../../harness/shrink/plan-size.ts';
import type { Shrunk } from '../../harness/shrink/shrink-plan.ts';
import { clean } from './fold.ts';
import { counted } from './run.ts';
import { alignColumns } from './table.ts';

/** Maximum number of lines about clients. The plan file has the rest. */
const MAX_CLIENT_LINES = 20;
const MAX_SKIPPED_LINES = 6;

const ROWS: readonly (readonly [noun: string, count: keyof PlanSize])[] = [
  ['fault', 'faults'],
  ['message fault', 'overrides'],
  ['scripted fault', 'scriptedFaults'],
  ['scripted step', 'scriptedSteps'],
  ['client', 'clients'],
  ['operation', 'intents'],
  ['event', 'events'],
];

const ALWAYS_LISTED: ReadonlySet<keyof PlanSize> = new Set(['faults', 'overrides', 'events']);

/**
 * Returns the rows that apply to a plan. A plan does not list the clients and operations that are
 * fixed in its scenario's code, so a count of 0 would wrongly suggest that the run has none.
 */
function sizeRows(size: PlanSize): typeof ROWS {
  return ROWS.filter(([, count]) => ALWAYS_LISTED.has(count) || (size[count] ?? 0) > 0);
}

/** Formats the size of a plan in one line, such as `2 faults, 0 message faults, 80 events`. */
export function sizeText(size: PlanSize): string {
  return sizeRows(size)
    .map(([noun, count]) => counted(size[count] ?? 0, noun))
    .join(', ');
}

/** Formats the sizes of a plan before and after shrinking, and everything that remains in it. */
export function shrunkBlock(
  { plan, before, after, runs }: Shrunk,
  maxRuns: number,
  prolonged?: Run['prolongedFaults'],
): string {
  const rows = sizeRows(before).map(([noun, count]) => [
    `  ${noun}s`,
    `${before[count]}`,
    `${after[count] ?? 0}`,
  ]);
  const table = [['', 'before', 'after'], ...rows];
  const [heading = '', ...sizes] = alignColumns(table, { isRight: (column) => column > 0 });
  const lines = [
    `Shrunk ${plan.scenario} seed ${plan.seed} in ${counted(runs, 'run')} (limit: ${maxRuns})`,
    pc.dim(heading),
    ...sizes,
    ...planLines(plan, prolonged),
  ];
  return lines.join('\n');
}

/**
 * Lists the network profile, the faults and the operations of a shrunk plan.
 * @param prolonged the faults that lasted longer in the plan's run than the plan says
 */
export function planLines(plan: Plan, prolonged: Run['prolongedFaults'] = []): string[] {
  const faults = plan.faults.map((action) => {
    const real = prolonged.find(({ id }) => id === action.id);
    if (real === undefined) return faultLine(action, plan);
    const end = real.untilMs === undefined ? 'until the failure' : 'until then';
    return `${faultLine({ ...action, untilMs: real.untilMs }, plan)}, kept ${end} by keepHealthy`;
  });
  const clients = plan.clients.flatMap(clientLines);
  const hidden = clients.splice(MAX_CLIENT_LINES).length;
  const skipped = [...(plan.skipped ?? [])];
  const { length: unlisted } = skipped.splice(MAX_SKIPPED_LINES);
  if (unlisted > 0) skipped.push(`and ${unlisted} more in plan.json`);
  return [
    `  network profile: ${plan.profile}`,
    ...section('Remaining faults:', faults),
    ...section('Remaining message faults:', plan.overrides.map(overrideLine)),
    ...section('Skipped steps:', skipped),
    ...section('Remaining operations:', clients),
    ...(hidden > 0 ? [`  and ${hidden} more in plan.json`] : []),
  ];
}

/** Formats a fault, for example `crash1  405-509 ms  crash server`. */
export function faultLine(action: FaultAction, { profile }: Plan): string {
  const { id, atMs, untilMs } = action;
  const time = untilMs === undefined ? `from ${atMs}` : `${atMs}-${untilMs}`;
  const down = action.kind === 'crash-point' ? `, for ${action.downMs} ms` : '';
  const { style } = profileByName(profile);
  return `${id.padEnd(12)}  ${time} ms  ${describeFault(action, style)}${down}`;
}

function clientLines({ id, settings, intents }: Plan['clients'][number]): string[] {
  const texts = intents.map((intent) => fieldsText(intent));
  if (Object.keys(settings).length > 0) texts.unshift(`(settings: ${fieldsText(settings)})`);
  return texts.map((text) => `${id.padEnd(12)}  ${text}`);
}

/** Formats a message override, for example `put #3 from c0 to server is dropped`. */
export function overrideLine({ link, type, n, fate }: MessageOverride): string {
  const { delayUs, and } = typeof fate === 'string' ? { delayUs: undefined, and: fate } : fate;
  const laterUs = typeof fate === 'object' && and === 'duplicate' ? fate.copyLaterUs : undefined;
  const outcome = and === 'drop' ? 'is dropped' : and === 'duplicate' ? 'arrives twice' : 'arrives';
  const delay = delayUs === undefined ? '' : ` after ${delayUs / 1000} ms`;
  const timing = laterUs === undefined ? delay : `, ${laterUs / 1000} ms apart`;
  return `${type} #${n} from ${link.replace('>', ' to ')} ${outcome}${timing}`;
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [pc.dim(title), ...lines.map((line) => `  ${clean(line)}`)];
}
