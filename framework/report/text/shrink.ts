import pc from 'picocolors';
import {
  describeFault,
  type FaultAction,
  type MessageOverride,
  profileByName,
  Trace,
} from '../../../sim/index.ts';
import { crashPlaceText } from '../../explain/trace/crash-place.ts';
import { isComposite } from '../../common/decoded.ts';
import { entryName } from '../../definitions/define/premises.ts';
import { fieldsText } from '../../common/value-text.ts';
import type { Plan } from '../../definitions/define/plan.ts';
import type { JobReport } from '../../harness/job/job.ts';
import { isSmaller, type PlanSize } from '../../harness/shrink/plan-size.ts';
import type { Shrunk } from '../../harness/shrink/shrink-plan.ts';
import { clean } from '../fold.ts';
import { counted, wrap } from './run.ts';
import { keptPremises, premisesText } from './smaller-run.ts';
import { alignColumns } from './table.ts';

/** Maximum number of lines about clients. The plan file has the rest. */
const MAX_CLIENT_LINES = 20;
const MAX_SKIPPED_LINES = 6;

/** The width of a sentence, which leaves room for a caller's indentation. */
const NOTE_WIDTH = 96;

const ROWS: readonly (readonly [noun: string, count: keyof PlanSize])[] = [
  ['fault', 'faults'],
  ['message fault', 'overrides'],
  ['removable fault', 'scriptedFaults'],
  ['removable step', 'scriptedSteps'],
  ['client', 'clients'],
  ['operation', 'intents'],
  ['event', 'events'],
];

/**
 * Returns the rows that are not empty. A plan does not list the faults, clients and operations
 * that its scenario's code fixes, so a count of 0 would wrongly suggest that the run has none.
 */
function sizeRows(...sizes: readonly PlanSize[]): typeof ROWS {
  return ROWS.filter(([, count]) => sizes.some((size) => (size[count] ?? 0) > 0));
}

/** Formats the size of a plan in one line, such as `2 faults, 80 events`. */
export function sizeText(size: PlanSize): string {
  return sizeRows(size)
    .map(([noun, count]) => counted(size[count] ?? 0, noun))
    .join(', ');
}

/** Formats the sizes of a plan before and after shrinking, and everything that remains in it. */
export function shrunkBlock(
  { plan, before, after, runs }: Shrunk,
  maxRuns: number,
  run: PlanRun = {},
): string {
  const { scenario, seed } = plan;
  const attempt = `${scenario} seed ${seed} in ${counted(runs, 'run')} (limit: ${maxRuns})`;
  if (!isSmaller(after, before))
    return [`Shrinking removed nothing from ${attempt}`, ...planLines(plan, run)].join('\n');
  const rows = sizeRows(before, after).map(([noun, count]) => [
    `  ${noun}s`,
    `${before[count] ?? 0}`,
    `${after[count] ?? 0}`,
  ]);
  const table = [['', 'before', 'after'], ...rows];
  const [heading = '', ...sizes] = alignColumns(table, { isRight: (column) => column > 0 });
  const lines = [`Shrunk ${attempt}`, pc.dim(heading), ...sizes, ...planLines(plan, run)];
  return lines.join('\n');
}

/** The facts about a plan's faults that only its run shows. */
type PlanRun = Partial<Pick<JobReport, 'prolongedFaults' | 'crashEvents' | 'limits' | 'trace'>>;

/** Lists the faults and the operations of a shrunk plan. */
export function planLines(plan: Plan, run: PlanRun = {}): string[] {
  const mark = (name: string): string => (keptPremises(run).includes(name) ? ' (premise)' : '');
  const faults = plan.faults.map((action) => realFaultLine(action, plan, run) + mark(action.id));
  const overrides = plan.overrides.map((one) => overrideLine(one) + mark(entryName(one)));
  const premises = premisesText(run);
  const clients = plan.clients.flatMap(clientLines);
  const hidden = clients.splice(MAX_CLIENT_LINES).length;
  const skipped = [...(plan.skipped ?? [])];
  const { length: unlisted } = skipped.splice(MAX_SKIPPED_LINES);
  if (unlisted > 0) skipped.push(`and ${unlisted} more in plan.json`);
  return [
    ...(hasRandomLoss(plan)
      ? [`The network (profile ${plan.profile}) also loses messages at random.`]
      : []),
    ...section('Remaining faults:', faults),
    ...section('Remaining message faults:', overrides),
    ...section('Skipped steps:', skipped),
    ...section('Remaining operations:', clients),
    ...(hidden > 0 ? [`  and ${hidden} more in plan.json`] : []),
    ...(premises === undefined ? [] : wrap(premises, '', NOTE_WIDTH)),
  ];
}

function hasRandomLoss({ profile, network }: Plan): boolean {
  const { requestLossPpm, replyLossPpm } = { ...profileByName(profile), ...network };
  return requestLossPpm + replyLossPpm > 0;
}

/** Formats a fault as it happened in a run. */
function realFaultLine(action: FaultAction, plan: Plan, run: PlanRun): string {
  const real = run.prolongedFaults?.find(({ id }) => id === action.id);
  const line = crashPointLine(action, plan, run) ?? faultLine({ ...action, ...real }, plan);
  if (real === undefined) return line;
  const end = real.untilMs === undefined ? 'the failure' : 'then';
  return `${line}, kept until ${end} by keepHealthy`;
}

/** Formats a crash point as the crash that it has caused. Undefined if the trace has none. */
function crashPointLine(
  action: FaultAction,
  plan: Plan,
  { crashEvents, trace }: PlanRun,
): string | undefined {
  if (action.kind !== 'crash-point' || trace === undefined) return undefined;
  const { id } = action;
  const { records } = Trace.from(trace);
  const crash = records.find(
    ({ kind, event }) => kind === 'crash' && event === crashEvents?.get(id),
  );
  if (crash?.node === undefined) return undefined;
  const { node, event, timeUs } = crash;
  const restart = records.find(
    (one) => one.kind === 'restart' && one.node === node && one.event > event,
  );
  const times = { atMs: timeUs / 1000, untilMs: restart && restart.timeUs / 1000 };
  const place = crashPlaceText(records, crash, id);
  return `${faultLine({ id, kind: 'crash', node, ...times }, plan)} ${place}`;
}

/** Formats a fault, for example `crash1  405-509 ms  crash server`. */
export function faultLine(action: FaultAction, { profile }: Plan): string {
  const { id, atMs, untilMs } = action;
  const time = untilMs === undefined ? `from ${atMs}` : `${atMs}-${untilMs}`;
  const down = action.kind === 'crash-point' ? `, for ${action.downMs} ms` : '';
  const { style } = profileByName(profile);
  return `${id.padEnd(12)}  ${time} ms  ${describeFault(action, style)}${down}`;
}

/** A pause of 0 ms is none, so it needs no mention. Any other zero may be the cause. */
function withoutZeroTimes(intent: unknown): unknown {
  if (!isComposite(intent) || Array.isArray(intent)) return intent;
  const fields = Object.entries(intent).filter(
    ([name, value]) => (name !== 'thinkMs' && name !== 'atMs') || value !== 0,
  );
  return fields.length === 0 ? intent : Object.fromEntries(fields);
}

function clientLines({ id, settings, intents }: Plan['clients'][number]): string[] {
  const texts = intents.map((intent) => fieldsText(withoutZeroTimes(intent)));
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
