/**
 * Explains the failures of Raft's tests from what the tester itself can see: the results of Start,
 * the messages on applyCh, and the RPCs. None of this depends on Raft's fields.
 */
import type { Start } from '../../../../framework/definitions/recording/recording.ts';
import type { CitedMessage } from '../../../../framework/definitions/define/diagnosis.ts';
import { largestGroups } from '../../../../framework/common/largest-groups.ts';
import type { ConvertedTrace } from './convert-trace.ts';
import { findStatement, resultsOf } from './find-step.ts';
import { raftRequest } from './raft-requests.ts';
import { messageIdOf, type Rpc } from './rpcs.ts';

export interface ComplaintFacts {
  readonly findings: readonly string[];
  readonly starts?: readonly Start[];
  readonly messages?: readonly CitedMessage[];
  /** The event in which the rejected value was produced. */
  readonly event?: number | undefined;
}

/** @param match the match of the tester's message */
type Explainer = (traced: ConvertedTrace, match: RegExpExecArray) => ComplaintFacts | undefined;

const EXPLAINERS: readonly (readonly [RegExp, Explainer])[] = [
  [/too many RPC bytes/, resentEntries],
  [/too many( or few)? RPCs/, busiestSender],
  [/Start\(\)|^(got|(un)?expected) index|missing in/, startResults],
  [/one\((\d+)\) failed to reach agreement/, appliedElsewhere],
  [/got none/, noRequests],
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

function noRequests({ rpcs, gap }: ConvertedTrace): ComplaintFacts | undefined {
  return rpcs.length === 0 && gap === undefined
    ? { findings: ['No server has sent an RPC.'] }
    : undefined;
}

function startResults({ recording }: ConvertedTrace): ComplaintFacts | undefined {
  const all = resultsOf(recording, 'Raft.Start');
  const last = all.at(-1);
  if (last === undefined) return undefined;
  const own = all.filter(({ node }) => node === last.node).slice(-2);
  const calls = own.map(({ argument, value }) => `Start(${argument}) returned ${value}`);
  return {
    findings: [`On ${last.node}, ${calls.join(', and then ')}.`],
    starts: [{ step: last.id, remark: 'returned that result' }],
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
    .filter(({ parts: [, , isLeader] }) => isLeader === 'true');
  const result = results.at(-1);
  const indexes = results.map(({ parts: [index] }) => Number(index));
  if (result === undefined || traced.gap !== undefined || indexes.some(Number.isNaN))
    return undefined;
  const later = traced.applies.filter(
    ({ event, isSnapshot }) => event > results[0]!.event && !isSnapshot,
  );
  const own = later.filter((one) => String(one.command) === command && one.index !== undefined);
  if (own.some(({ index }) => indexes.includes(index!))) return undefined;
  const applied = own.at(-1) ?? later.find(({ index }) => index === indexes.at(-1));
  if (applied === undefined) return undefined;
  const sent = findStatement(traced, applied.actor.node, applied.event, applied.site);
  const starts = [
    { step: result.id, remark: 'returned that index' },
    ...(sent ? [{ step: sent.id, remark: 'applied the command' }] : []),
  ];
  const finding =
    `On ${result.node}, Start(${command}) returned ${result.value}, but ${applied.actor.node} ` +
    `applied ${own.length > 0 ? 'that' : 'another'} command with CommandIndex ${applied.index}.`;
  return { findings: [finding], starts };
}

function busiestSender({ rpcs }: ConvertedTrace): ComplaintFacts | undefined {
  const recent = rpcs.filter(({ sentNs }) => rpcs.at(-1)!.sentNs - sentNs <= 1e9);
  const [most] = largestGroups(recent, ({ caller, method }) => `${caller.node} ${method}`);
  if (most === undefined) return undefined;
  const { caller, method } = most.at(-1)!;
  const empty = most.filter((rpc) => raftRequest(rpc)?.entries?.length === 0).length;
  const ms = Math.ceil((most.at(-1)!.sentNs - most[0]!.sentNs) / 1e6);
  const finding =
    `${caller.node} sent its last ${most.length} ${method} within ${ms} ms` +
    `${empty > 0 ? `, ${empty === most.length ? 'all' : empty} of them without entries` : ''}.`;
  return {
    findings: [finding],
    messages: [{ ...messageIdOf(most.at(-1)!), name: 'the last one' }],
  };
}

function resentEntries({ rpcs, gap }: ConvertedTrace): ComplaintFacts | undefined {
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
  const count = `${gap === undefined ? '' : 'at least '}${most.length}`;
  return {
    findings: [
      `${rpc.caller.node} sent ${rpc.to} the entry at index ${index} in ${count} requests.`,
    ],
    messages: [{ ...messageIdOf(rpc), name: 'the last of them' }],
  };
}
