/** Describes the RPCs that a stuck clerk, controller or Raft leader keeps repeating. */
import { largestGroups } from '../../../../harness/group-by.ts';
import type { TestOutcome } from '../../test-output.ts';
import { groupOf } from '../raw-trace.ts';
import type { Rpc } from '../rpcs.ts';
import { describeInvocation, describeMessage, describeSender, describeTime } from './phrases.ts';
import { originOf, outcomeOf } from './phrases.ts';
import { errOf, type Invocation, type ServiceTrace } from './service-trace.ts';

/** Only the RPCs of this last interval of a run count as part of a cycle. */
const WINDOW_NS = 10e9;

/** A call or a leader is stuck if it has made no progress for this long. */
const STUCK_NS = 2e9;

/** The number of times that a leader must repeat an exchange before the exchange is reported. */
const MIN_REPEATS = 10;

/** The number of distinct RPCs that are shown for a call, and for a leader. */
const [MAX_CALL_RPCS, MAX_LEADER_RPCS] = [3, 2];

/** Returns a call that has not returned for a long time. The one that the test waits for wins. */
export function findStuckCall(
  { invocations, endNs }: ServiceTrace,
  { stack }: TestOutcome,
): Invocation | undefined {
  const pending = [...invocations.values()].filter(
    ({ result, startNs, rpcs }) => !result && rpcs.length > 0 && endNs - startNs >= STUCK_NS,
  );
  const awaited = pending.filter(({ method }) => stack.some((frame) => frame.function === method));
  const candidates = awaited.length > 0 ? awaited : pending;
  // The oldest call may be that of a controller which the tester has cut off on purpose.
  return candidates.findLast(
    ({ startNs }) => endNs - startNs >= (endNs - candidates[0]!.startNs) / 2,
  );
}

/** Returns a title and one line for each kind of RPC that a stuck call has recently made. */
export function describeStuckCall(invocation: Invocation, trace: ServiceTrace): string[] {
  const { module, endNs } = trace;
  const { rpcs, startNs } = invocation;
  const title = `${describeInvocation(invocation)} has not returned since ${describeTime(startNs)}`;
  const recent = rpcs.filter((rpc) => rpc.isAnswered !== undefined && isRecent(rpc, endNs));
  if (recent.length === 0) {
    const last = rpcs.at(-1);
    if (last === undefined) return [title];
    const outcome = last.isAnswered === undefined ? 'is still in flight' : `got ${outcomeOf(last)}`;
    const sent = `${last.method} on ${last.to} at ${describeTime(last.sentNs)}`;
    return [`${title}. Its last RPC, ${sent}, ${outcome}`];
  }
  const kinds = largestGroups(recent, (rpc) => {
    const origin = rpc.isAnswered === true ? originOf(rpc, module) : '';
    return [rpc.method, groupOf(rpc.to ?? ''), outcomeOf(rpc), origin].join();
  });
  const shown = kinds.slice(0, MAX_CALL_RPCS);
  const which = shown.length < kinds.length ? 'most frequent RPCs' : 'RPCs';
  return [
    `${title}. Its ${which} from ${describeTime(recent[0]!.sentNs)} on:`,
    ...shown.map((same) => `  ${describeRetries(same, trace)}`),
  ];
}

function describeRetries(same: readonly Rpc[], { module, downSinceNs }: ServiceTrace): string {
  const rpc = same.at(-1)!;
  const servers = [...new Set(same.map(({ to = '' }) => to))].toSorted();
  const start = `${same.length} x ${rpc.method} on ${servers.join(', ')}: ${outcomeOf(rpc)}`;
  const origin = rpc.isAnswered === true ? originOf(rpc, module) : undefined;
  if (origin !== undefined) return `${start}, chosen at ${origin}`;
  const downNs = Math.max(...servers.map((server) => downSinceNs.get(server) ?? Infinity));
  const down = downNs <= rpc.sentNs ? ` (shut down at ${describeTime(downNs)})` : '';
  return `${start}${down}, sent at ${describeSender(rpc, module)}`;
}

/**
 * Describes a server that keeps sending the same request to a peer, which keeps rejecting it, or
 * that keeps sending the same snapshot. Returns no line if there is no such server.
 */
export function describeLeaderCycle({ rpcs, endNs, module }: ServiceTrace): string[] {
  const recent = rpcs.filter(
    (rpc) => rpc.caller.isServer && rpc.isAnswered === true && isRecent(rpc, endNs),
  );
  const linkOf = ({ caller, to }: Rpc): string => `${caller.node} ${to}`;
  const repeated = largestGroups(recent.filter(isRejectionOrSnapshot), (rpc) =>
    JSON.stringify([linkOf(rpc), rpc.method, scalarFields(rpc.args), rpc.reply]),
  ).filter((same) => {
    const [firstNs, lastNs] = [same[0]!.sentNs, same.at(-1)!.sentNs];
    return same.length >= MIN_REPEATS && lastNs - firstNs >= STUCK_NS && endNs - lastNs < STUCK_NS;
  });
  const first = repeated[0]?.[0];
  if (first === undefined) return [];
  const shown = repeated
    .filter(([rpc]) => linkOf(rpc!) === linkOf(first))
    .slice(0, MAX_LEADER_RPCS);
  const since = describeTime(Math.min(...shown.map(([rpc]) => rpc!.sentNs)));
  return [
    `${first.caller.node} keeps repeating these RPCs to ${first.to}. From ${since} on:`,
    ...shown.map((same) => `  ${describeExchange(same, module)}`),
  ];
}

function describeExchange(same: readonly Rpc[], module: string): string {
  const rpc = same.at(-1)!;
  // Assignments are recorded by the field's name. A snapshot's reply has only a Term, which cannot
  // be told from the Term of a log entry that the handler has assigned.
  const origin = isRejection(rpc) ? originOf(rpc, module) : undefined;
  const request = `${same.length} x ${rpc.method} ${describeMessage(scalarFields(rpc.args))}`;
  const reply = `${describeMessage(rpc.reply)}${origin === undefined ? '' : `, set at ${origin}`}`;
  return `${request}, sent at ${describeSender(rpc, module)}, returned ${reply}`;
}

function isRejectionOrSnapshot(rpc: Rpc): boolean {
  return errOf(rpc) === undefined && (isRejection(rpc) || /snapshot/i.test(rpc.method));
}

/** Returns true if a Raft's reply has flags and none is set. */
function isRejection({ reply }: Rpc): boolean {
  const values = Object.values(reply ?? {});
  return values.includes(false) && !values.includes(true);
}

/** Returns the numbers in a request. The entries are left out, because a leader's log may grow. */
function scalarFields(args: unknown): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(args ?? {}).filter(([, value]) => typeof value === 'number'),
  );
}

function isRecent({ sentNs }: Rpc, endNs: number): boolean {
  return endNs - sentNs <= WINDOW_NS;
}
