/** The report of a pass: what ran, which faults hit, what was checked and how the service fared. */
import { groupBy } from '../../harness/group-by.ts';
import type { RunResult } from '../../harness/judge/result.ts';
import type { Overview } from '../../harness/run/overview.ts';
import type { DescribedFault } from '../../../sim/faults/faults.ts';
import type { FaultAction } from '../../../sim/index.ts';
import { quoted } from '../shell-word.ts';
import { activityText, AFTER_COMMA, counted, detailLines, runLine, seconds, wrap } from './run.ts';
import { isCrash } from '../../harness/define/assumptions.ts';
import { duration, measuredText, recoveryTexts, rounded } from './measurements.ts';
import { progressText, settingsText } from './survival.ts';

/** A result with the overview that a traced run has if it passes. */
interface Outcome {
  readonly result: RunResult;
  readonly overview?: Overview | undefined;
}

/** With more faults than this, the report counts them by kind. */
const MAX_LISTED_FAULTS = 4;

/** With more checks than this, the report names the first ones. `--metrics` lists all. */
const MAX_NAMED_CHECKS = 3;

const INDENT = ' '.repeat(11);

/** The first character stands for no operation at all. */
const BARS = '·▁▂▃▄▅▆▇█';

/** Formats a run that ended as expected. With `folder`, it ends with the command to view it. */
export function passText({ result, overview }: Outcome, width?: number, folder?: string): string {
  const view = folder === undefined ? [] : [`  view     npx faultlab view ${quoted(folder)}`];
  if (overview === undefined) return [runLine(result, width), ...view].join('\n');
  const row = (label: string, text: string, breakAt: RegExp): string[] => {
    const [first = '', ...rest] = wrap(text, INDENT, width, breakAt);
    return text === ''
      ? []
      : [`  ${label}`.padEnd(INDENT.length) + first.slice(INDENT.length), ...rest];
  };
  const { hasTolerance = false, faults, healedMs } = overview;
  const hasOwnFaults = hasTolerance && faults.length > 0 && healedMs !== undefined;
  const rows = [
    ...row('ran', ranText(result, overview), / /),
    ...row('settings', settingsText(result), AFTER_COMMA),
    ...row('faults', faultsText(result, overview), AFTER_COMMA),
    ...row('network', networkText(result, overview), AFTER_COMMA),
    ...row('checked', checkedText(result, overview), / /),
    ...row('progress', progressText(result, hasOwnFaults), / /),
    ...row('service', serviceText(overview), AFTER_COMMA),
    ...row('counted', countedText(result, overview), AFTER_COMMA),
  ];
  return [runLine(result, width, rows), ...view].join('\n');
}

/** Lists the counters and checks that {@link passText} leaves to `--metrics`. */
export function passDetails({ result, overview }: Outcome, width: number = 80): string[] {
  if (overview === undefined) return [];
  const checks = [...overview.checks, ...overview.invariants];
  return [
    'counters',
    ...detailLines(result, width),
    '',
    ...(checks.length === 0
      ? []
      : ['checks', ...checks.flatMap((name) => wrap(name, '  ', width)), '']),
  ];
}

function ranText(
  { simMs, wallMs }: RunResult,
  { servers, clients, healedMs, unit }: Overview,
): string {
  const nodes = [
    ...(servers === 0 ? [] : [counted(servers, unit === 'task' ? 'worker' : 'server')]),
    ...(clients === 0 ? [] : [counted(clients, 'client')]),
  ];
  const time =
    healedMs === undefined
      ? duration(simMs)
      : `${duration(healedMs)}, and ${duration(simMs - healedMs)} after healing`;
  return `${nodes.join(' and ')} for ${time}; simulated in ${seconds(wallMs)}`.trimStart();
}

function faultsText(
  { activity, simMs, programsHash }: RunResult,
  { faults, messageFaults, healedMs = simMs }: Overview,
): string {
  const kinds = [...groupBy(faults, ({ kind }) => kind)].toSorted(
    ([, a], [, b]) => b.length - a.length,
  );
  const { crashes = 0 } = activity;
  const texts = kinds.flatMap(([kind, same]) => {
    const isListed = (same.length === 1 ? kinds : faults).length <= MAX_LISTED_FAULTS;
    if (isListed) return same.map((fault) => fault.text + windowText(fault, healedMs));
    // One fault can crash several nodes, and every report counts the nodes that crashed.
    return countedFaults(kind === 'crash' ? crashes : same.length, kind);
  });
  // A script can also crash a node directly, without a fault action. A Node.js program that exits
  // by itself adds to the same counter.
  const exits = programsHash === undefined ? '' : ` or exit${crashes === 1 ? '' : 's'}`;
  if (crashes > 0 && !faults.some(isCrash)) texts.push(countedFaults(crashes, 'crash') + exits);
  if (messageFaults > 0) texts.push(counted(messageFaults, 'message fault'));
  return texts.join(', ') || 'none';
}

/** The kinds of fault whose names are nouns with a regular plural. */
const NOUNS: ReadonlySet<string> = new Set([
  'crash-point',
  'partition',
  'cut',
  'pause',
  'clog',
  'reset',
]);

function countedFaults(count: number, kind: FaultAction['kind']): string {
  if (kind === 'crash') return activityText([['crashes', count]]);
  return counted(count, NOUNS.has(kind) ? kind : `${kind} fault`);
}

/** Returns nothing for a fault that has lasted for the whole phase of faults. */
function windowText({ fromUs, untilUs = Infinity }: DescribedFault, healedMs: number): string {
  const [from, until] = [moment(fromUs / 1000), moment(untilUs / 1000)];
  if (fromUs === 0 && untilUs / 1000 >= healedMs) return '';
  if (from === until) return ` at ${from}`;
  return ` from ${from} to ${untilUs === Infinity ? 'the end' : until}`;
}

function networkText({ activity }: RunResult, overview: Overview): string {
  const { profile, sent, disk, clocks, hardware } = overview;
  const others = Object.entries({ disk, clocks, hardware })
    .filter(([, name]) => name !== 'perfect' && name !== 'ideal')
    .map(([what, name]) => `${what} ${name}`);
  const each = overview.measured?.messagesPerOperation;
  const cost = each === undefined ? '' : `, ${rounded(each)} sent per ${overview.unit}`;
  const lost = `${profile}, ${activity['lost'] ?? 0} of ${counted(sent, 'message')} lost${cost}`;
  return others.length === 0 ? lost : `${lost}; ${others.join(', ')}`;
}

function checkedText(
  { operations }: RunResult,
  { checks, invariants, unit, service }: Overview,
): string {
  const fits = checks.length + invariants.length <= MAX_NAMED_CHECKS;
  const named = fits ? checks : checks.slice(0, MAX_NAMED_CHECKS - 1);
  const rest = [
    ...(fits || invariants.length === 0 ? [] : [counted(invariants.length, 'invariant')]),
    ...(checks.length === named.length
      ? []
      : [counted(checks.length - named.length, 'other check')]),
  ];
  const texts = [...named, ...(fits ? invariants : [`${rest.join(' and ')} held`])];
  // A few operations always read the final state, but a large backlog says less about the faults.
  const { afterwards = 0 } = service ?? {};
  const late = 10 * afterwards > operations ? `, ${afterwards} of them after healing` : '';
  const prefix =
    operations === 0 || unit === 'task' ? '' : `${counted(operations, 'operation')}${late}: `;
  return texts.length === 0 ? 'no error was thrown, and the run ended' : prefix + texts.join('; ');
}

function countedText({ activity }: RunResult, { counters }: Overview): string {
  // A message without a handler is usually a slip in the user's code.
  const shown = [...counters, 'unknown'];
  return activityText(Object.entries(activity).filter(([name]) => shown.includes(name)));
}

function serviceText({ service, measured }: Overview): string {
  if (service === undefined || measured === undefined || service.spanMs === 0) return '';
  if (measured.startUpMs === undefined) return measuredText(measured);
  const peak = Math.max(...service.completed);
  const bars = service.completed.map(
    (count) => BARS[Math.ceil(((BARS.length - 1) * count) / peak)],
  );
  return [`${bars.join('')}  ${measuredText(measured)}`, ...recoveryTexts(measured)].join('\n');
}

function moment(ms: number): string {
  return `${Math.round(ms) / 1000} s`;
}
