/** The report of a pass: what ran, which faults hit, what was checked and how the service fared. */
import { groupBy } from '../../harness/group-by.ts';
import type { RunResult } from '../../harness/judge/result.ts';
import type { Overview } from '../../harness/run/overview.ts';
import type { DescribedFault } from '../../../sim/faults/faults.ts';
import { diskProfileByName, profileByName, type FaultAction } from '../../../sim/index.ts';
import { quoted } from '../shell-word.ts';
import { activityText, AFTER_COMMA, counted, detailLines, runLine, seconds, wrap } from './run.ts';
import { isCrash } from '../../harness/define/assumptions.ts';
import { duration, measuredText, outageText, rounded } from './measurements.ts';
import { progressText, settingsText } from './survival.ts';

/** A result with the overview that a traced run has if it passes. */
interface Outcome {
  readonly result: RunResult;
  readonly overview?: Overview | undefined;
}

/** With more faults than this, the report counts them by kind. */
const MAX_LISTED_FAULTS = 4;

const INDENT = ' '.repeat(11);

/** The report names as many checks as fit into this many characters. `--metrics` lists all. */
const CHECKS_WIDTH = 100 - INDENT.length;

const BETWEEN_ITEMS = /(?<=[,;]) /;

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
  const { hasTolerance = false, faults, healedMs, measured } = overview;
  const hasFaults = faults.length > 0 || result.activity['crashes']! + result.activity['lost']! > 0;
  const hasOwnFaults = hasTolerance && faults.length > 0 && healedMs !== undefined;
  const rows = [
    ...row('ran', ranText(result, overview), / /),
    ...row(
      'settings',
      [settingsText(result), ...profileTexts(overview)].filter(Boolean).join(', '),
      AFTER_COMMA,
    ),
    ...row('faults', faultsText(result, overview), BETWEEN_ITEMS),
    ...row('checked', checkedText(result, overview), / /),
    ...row('progress', progressText(result, hasOwnFaults), / /),
    ...row('service', serviceText(overview), AFTER_COMMA),
    ...row('outage', measured ? outageText(measured, hasFaults) : '', BETWEEN_ITEMS),
    ...row('counted', countedText(result, overview), AFTER_COMMA),
  ];
  return [runLine(result, width, rows), ...view].join('\n');
}

/** Lists the profiles, counters and checks that {@link passText} leaves to `--metrics`. */
export function passDetails({ result, overview }: Outcome, width: number = 80): string[] {
  if (overview === undefined) return [];
  const checks = [...overview.checks, ...overview.invariants];
  const { profile, disk, clocks, hardware, measured, unit, slowPpm } = overview;
  const rates = slowPpm === undefined ? '' : ` but up to ${slowPpm / 10_000}% slow`;
  const each = measured?.messagesPerOperation;
  return [
    'profiles',
    `  network ${profile}, disk ${disk}, clocks ${clocks}${rates}, hardware ${hardware}`,
    '',
    'counters',
    // The table of metrics has the call times of a measured run.
    ...detailLines(measured === undefined ? result : { ...result, latency: {} }, width),
    ...(each === undefined ? [] : [`  ${rounded(each)} messages per ${unit}`]),
    ...(measured?.startUpMs === undefined
      ? []
      : [`  measured from ${moment(measured.fromMs)} to ${moment(measured.untilMs)}`]),
    '',
    ...(checks.length === 0
      ? []
      : ['checks', ...checks.flatMap((name) => wrap(name, '  ', width)), '']),
  ];
}

function ranText(
  { simMs, wallMs, activity: { lost = 0 } }: RunResult,
  { servers, clients, healedMs = simMs, unit, sent }: Overview,
): string {
  const nodes = [
    ...(servers === 0 ? [] : [counted(servers, unit === 'task' ? 'worker' : 'server')]),
    ...(clients === 0 ? [] : [counted(clients, 'client')]),
  ];
  // The final checks take a moment after any phase of faults, which is not worth a mention.
  const time = duration(simMs > 1.1 * healedMs ? simMs : healedMs);
  const messages =
    lost === 0 ? counted(sent, 'message') : `${lost} of ${counted(sent, 'message')} lost`;
  const what = `${nodes.join(' and ')} for ${time}`.trimStart();
  return `${what}; ${messages}; simulated in ${seconds(wallMs)}`;
}

function faultsText(
  { activity, simMs, programsHash }: RunResult,
  { faults, messageFaults, disk, healedMs = simMs }: Overview,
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
  const isLossy = crashes > 0 && diskProfileByName(disk).unsynced !== 'durable';
  return (texts.join(', ') || 'none') + (isLossy ? '; a crash can lose unsynced writes' : '');
}

/** The nouns by which faults are counted. Each has a regular plural. */
const NOUNS: Partial<Record<FaultAction['kind'], string>> = {
  'crash-point': 'crash point',
  partition: 'partition',
  cut: 'network cut',
  pause: 'pause',
  clog: 'stalled link',
  reset: 'connection reset',
  clock: 'wrong clock',
  slow: 'node slowdown',
};

/** The faults that act on a share of the messages are counted as periods. */
const PERIODS: Partial<Record<FaultAction['kind'], string>> = {
  loss: 'message loss',
  delay: 'delayed messages',
  duplicate: 'duplicated messages',
};

function countedFaults(count: number, kind: FaultAction['kind']): string {
  if (kind === 'crash') return activityText([['crashes', count]]);
  if (kind in PERIODS) return `${counted(count, 'period')} of ${PERIODS[kind]}`;
  return counted(count, NOUNS[kind] ?? `${kind} fault`);
}

/** Returns nothing for a fault that has lasted for the whole phase of faults. */
function windowText({ fromUs, untilUs = Infinity }: DescribedFault, healedMs: number): string {
  const [from, until] = [moment(fromUs / 1000), moment(untilUs / 1000)];
  if (fromUs === 0 && untilUs / 1000 >= healedMs) return '';
  if (from === until) return ` at ${from}`;
  return ` from ${from} ${untilUs === Infinity ? 'on' : `to ${until}`}`;
}

/** Names the profiles that are not ideal. The disk matters beside a crash, and is named there. */
function profileTexts(overview: Overview): string[] {
  const { profile, clocks, hardware, hasRegions = false } = overview;
  const { requestLossPpm, latencyUs, regionUs } = profileByName(profile);
  const isIdeal = requestLossPpm === 0 && latencyUs[1] <= 1000;
  const effect = requestLossPpm === 0 ? 'delays' : `delays and ${requestLossPpm / 10_000}% loss`;
  const where = regionUs === undefined || hasRegions ? '' : ' with all nodes in one region';
  return [
    ...(isIdeal ? [] : [`network ${profile} (${effect})${where}`]),
    ...(clocks === 'perfect' ? [] : [`clocks ${clocks}`]),
    ...(hardware === 'ideal' ? [] : [`hardware ${hardware}`]),
  ];
}

function checkedText(
  { operations }: RunResult,
  { checks, invariants, unit, service, faults }: Overview,
): string {
  const all = [...checks, ...invariants];
  if (all.length === 0) return 'no error was thrown, and the run ended';
  // A few operations always read the final state, but a large backlog says less about the faults.
  const { afterwards = 0 } = service ?? {};
  const late =
    faults.length > 0 && 10 * afterwards > operations ? ` (${afterwards} after the faults)` : '';
  const prefix =
    operations === 0 || unit === 'task' ? '' : `${counted(operations, 'operation')}${late}: `;
  const texts = all.map((_, last) => {
    const rest =
      last + 1 < all.length ? [`${counted(all.length - last - 1, 'more check')} held`] : [];
    return prefix + [...all.slice(0, last + 1), ...rest].join('; ');
  });
  return texts.findLast(({ length }) => length <= CHECKS_WIDTH) ?? texts[0]!;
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
  return `${bars.join('')}  ${measuredText(measured)}`;
}

function moment(ms: number): string {
  return `${Math.round(ms) / 1000} s`;
}
