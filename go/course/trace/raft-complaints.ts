/**
 * Explains the failures of Raft's tests from what the tester itself can see: the results of Start
 * and GetState, the messages on applyCh, and the RPCs. None of this depends on Raft's fields.
 */
import { startAt, type Pointer } from '../../../harness/explain/diagnosis.ts';
import type { Recording, Start } from '../../../harness/explain/recording.ts';
import { groupBy, largestGroups } from '../../../harness/group-by.ts';
import type { Applied, ConvertedTrace } from './convert-trace.ts';
import { findStatement, resultsOf, type RecordedResult } from './find-step.ts';
import { raftRequest } from './raft-requests.ts';
import { fieldOf, type Rpc } from './rpcs.ts';

export interface ComplaintFacts {
  readonly findings: readonly string[];
  readonly starts: readonly Start[];
  /** The event in which the rejected value was produced. */
  readonly event?: number | undefined;
}

/** @param match the match of the tester's message */
type Explainer = (traced: ConvertedTrace, match: RegExpExecArray) => ComplaintFacts | undefined;

/** The tester asks all servers for their state within this time. */
const POLL_US = 100_000;

const EXPLAINERS: readonly (readonly [RegExp, Explainer])[] = [
  [/term (\d+) has \d+ \(>1\) leaders/, doubleVote],
  [/\(>1\) leaders|claims to be leader|disagree on term|^term is/, reportedStates],
  [/too many RPC bytes/, resentEntries],
  [/too many( or few)? RPCs/, busiestSender],
  [/(?:apply error|commit index).*?server[ =](\d+)/, lastApplies],
  [/server (\d+) apply out of order/, lastApplies],
  [/committed but no majority|committed before Start|wrong value|snapshot.*decode/i, lastApplies],
  [/Start\(\)|(got|expected) index|missing in/, startResults],
  [/one\((\d+)\) failed to reach agreement/, appliedElsewhere],
  [/got none/, noRequests],
  [/got none/, reportedStates],
];

/** Returns undefined if the tester's message is of another kind, or nothing is known about it. */
export function explainComplaint(
  traced: ConvertedTrace,
  reason: string,
): ComplaintFacts | undefined {
  for (const [pattern, explain] of EXPLAINERS) {
    const match = pattern.exec(reason);
    const facts = match === null ? undefined : explain(traced, match);
    if (facts !== undefined) return facts;
  }
  return undefined;
}

/** Describes a server that has committed the tester's command, but not sent it on applyCh. */
export function explainMissingApply(
  traced: ConvertedTrace,
  endUs: number,
  reason: string,
): ComplaintFacts | undefined {
  for (const { node, index, command, timeUs } of traced.commits) {
    const last = traced.applies.findLast(({ actor }) => actor.node === node && actor.isUp);
    if (endUs - timeUs < 1e6 || (last?.index ?? 0) >= index) continue;
    // A Raft may hide its own entries from the tester, and number the others without them.
    const isAwaited = reason.includes(`one(${String(command)})`);
    if (!isAwaited || (last?.index !== undefined && command === last.command)) continue;
    const applied =
      last === undefined
        ? 'the tester has received nothing on its applyCh'
        : `its last message on applyCh was ${describeApplied(last)}`;
    const finding =
      `${node} had committed index ${index} by ${(timeUs / 1e6).toFixed(3)} s, ` +
      `but ${applied}.`;
    return { findings: [finding], starts: [] };
  }
  return undefined;
}

function startsAt(recording: Recording, pointer: Pointer): Start[] {
  return [startAt(recording, pointer) ?? []].flat();
}

function doubleVote(
  { rpcs, recording }: ConvertedTrace,
  [, term]: RegExpExecArray,
): ComplaintFacts | undefined {
  const grants = rpcs
    .filter((rpc) => raftRequest(rpc)?.term === Number(term))
    .filter(({ reply }) => fieldOf(reply, 'voteGranted') === true)
    .toSorted((a, b) => a.repliedNs! - b.repliedNs!);
  for (const [voter, [first, ...others]] of groupBy(grants, ({ to }) => to)) {
    const second = others.find(({ caller }) => caller.node !== first!.caller.node);
    if (second === undefined) continue;
    const event = second.handlerEvent!;
    return {
      findings: [
        `For term ${term}, ${voter} granted votes to ` +
          `${first!.caller.node} and ${second.caller.node}.`,
      ],
      starts: startsAt(recording, {
        event,
        role: 'write',
        field: /grant/i,
        remark: 'the second vote',
      }),
      event,
    };
  }
  return undefined;
}

function reportedStates({ recording, trace }: ConvertedTrace): ComplaintFacts | undefined {
  const all = resultsOf(recording, 'Raft.GetState');
  // The tester no longer asks a server that it has disconnected.
  const timeOf = ({ event }: RecordedResult): number => trace.of(event)[0]!.timeUs;
  const polled = all.filter((one) => timeOf(all.at(-1)!) - timeOf(one) < POLL_US);
  const latest = [...new Map(polled.map((result) => [result.node, result])).values()];
  if (latest.length === 0) return undefined;
  return {
    findings: [
      `GetState last returned ${latest.map((x) => `${x.value} on ${x.node}`).join(', ')}.`,
    ],
    starts: [],
  };
}

function noRequests({ rpcs }: ConvertedTrace): ComplaintFacts | undefined {
  return rpcs.length === 0 ? { findings: ['No server has sent an RPC.'], starts: [] } : undefined;
}

function isOfLeader({ value }: RecordedResult): boolean {
  return value.endsWith('true)');
}

function startResults({ recording }: ConvertedTrace): ComplaintFacts | undefined {
  const all = resultsOf(recording, 'Raft.Start');
  const last = all.at(-1);
  if (last === undefined) return undefined;
  const own = all.filter(({ node }) => node === last.node).slice(-2);
  const calls = own.map(({ argument, value }) => `Start(${argument}) returned ${value}`);
  return {
    findings: [`On ${last.node}, ${calls.join(', and then ')}.`],
    starts: [{ step: last.id, remark: 'the last result' }],
    event: last.event,
  };
}

/** Describes a command that was never applied at an index that Start has returned for it. */
function appliedElsewhere(
  traced: ConvertedTrace,
  [, command]: RegExpExecArray,
): ComplaintFacts | undefined {
  const results = resultsOf(traced.recording, 'Raft.Start')
    .filter(({ argument }) => argument === command)
    .filter(isOfLeader);
  const result = results.at(-1);
  const indexes = results.map(({ value }) => parseInt(value.slice(1), 10));
  if (result === undefined || indexes.some(Number.isNaN)) return undefined;
  const later = traced.applies.filter(
    ({ event, isSnapshot }) => event > results[0]!.event && !isSnapshot,
  );
  const own = later.filter((one) => String(one.command) === command && one.index !== undefined);
  if (own.some(({ index }) => indexes.includes(index!))) return undefined;
  const applied = own.at(-1) ?? later.find(({ index }) => index === indexes.at(-1));
  if (applied === undefined) return undefined;
  const sent = findStatement(traced, applied.actor.node, applied.event, applied.site);
  const starts = [{ step: result.id }, ...(sent ? [{ step: sent.id }] : [])];
  const finding =
    `On ${result.node}, Start(${command}) returned ${result.value}, but ${applied.actor.node} ` +
    `applied ${own.length > 0 ? 'that' : 'another'} command with CommandIndex ${applied.index}.`;
  return { findings: [finding], starts };
}

function lastApplies(
  traced: ConvertedTrace,
  [, server]: RegExpExecArray,
): ComplaintFacts | undefined {
  const last = traced.applies.findLast(
    ({ actor }) => server === undefined || actor.node === `s${server}`,
  );
  if (last === undefined) return undefined;
  const { actor, event, site } = last;
  const own = traced.applies.filter((one) => one.actor === actor).slice(-2);
  const start = actor.incarnation > 1 ? 'restart' : 'start';
  const finding =
    own.length === 1
      ? `The first message that ${actor.node} sent on applyCh after its ${start} was ` +
        `${describeApplied(last)}.`
      : `The last messages of ${actor.node} on applyCh were ` +
        `${own.map(describeApplied).join(' and ')}.`;
  const step = findStatement(traced, actor.node, event, site);
  const starts = step ? [{ step: step.id }] : [];
  return { findings: [finding], starts, event };
}

function describeApplied({ index, isSnapshot }: Applied): string {
  if (index === undefined) return 'one without CommandValid';
  return `${isSnapshot ? 'a snapshot up to ' : ''}index ${index}`;
}

function busiestSender({ rpcs, recording }: ConvertedTrace): ComplaintFacts | undefined {
  const recent = rpcs.filter(({ sentNs }) => rpcs.at(-1)!.sentNs - sentNs <= 1e9);
  const [most] = largestGroups(recent, ({ caller, method }) => `${caller.node} ${method}`);
  if (most === undefined) return undefined;
  const { caller, method, sendEvent: event = 0 } = most.at(-1)!;
  const empty = most.filter((rpc) => raftRequest(rpc)?.entries?.length === 0).length;
  const ms = Math.ceil((most.at(-1)!.sentNs - most[0]!.sentNs) / 1e6);
  const finding =
    `${caller.node} sent its last ${most.length} ${method} within ${ms} ms` +
    `${empty > 0 ? `, ${empty === most.length ? 'all' : empty} of them without entries` : ''}.`;
  const starts = startsAt(recording, { event, role: 'wait' });
  return { findings: [finding], starts };
}

function resentEntries({ rpcs, recording }: ConvertedTrace): ComplaintFacts | undefined {
  const copies = rpcs.flatMap((rpc): { rpc: Rpc; index: number }[] => {
    const { prevLogIndex, entries = [] } = raftRequest(rpc) ?? {};
    return prevLogIndex === undefined
      ? []
      : entries.map((_, i) => ({ rpc, index: prevLogIndex + 1 + i }));
  });
  const [most = []] = largestGroups(
    copies,
    ({ rpc, index }) => `${rpc.caller.node} ${rpc.to} ${index}`,
  );
  if (most.length < 2) return undefined;
  const { rpc, index } = most.at(-1)!;
  const pointer = { event: rpc.sendEvent ?? 0, role: 'write', field: /entries$/i } as const;
  return {
    findings: [
      `${rpc.caller.node} sent ${rpc.to} the entry at index ${index} in ${most.length} requests.`,
    ],
    starts: startsAt(recording, { ...pointer, remark: 'sends it again' }),
  };
}
