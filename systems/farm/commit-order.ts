/**
 * Checks the steps of FaRM's commit protocol (§4, Figure 4) on the records that cross the network.
 * A step that comes too early harms a client only if the right machines fail at that moment, but
 * these checks see it in every commit.
 */
import {
  accounts,
  type Tester,
  Traffic,
  type Transaction,
  isRead,
} from '../../framework/authoring/index.ts';
import type { SentMessage } from '../../sim/index.ts';
import { withReplacements } from '../../framework/authoring/workload/awkward-inputs.ts';
import type { LockReply, WriteRecord } from './contract.ts';
import type { Entry } from './logs.ts';
import { initialReplicasOf, type Layout } from './manager.ts';
import type { FarmObserver } from './observer.ts';

export const STORED_CHECK = 'the regions store the balances that applications read';
export const OPTIMISTIC_CHECK = 'an object that is only read is never locked';
export const RETURN_CHECK = 'without failures, every transaction returns';
export const ORDER_CHECK = 'each step of a commit waits for the previous one';

type Run = Tester<{ readonly keys: number }, unknown>;

/** The progress of one attempt of a transaction, as far as the network shows it. */
interface Progress {
  /** The regions that the attempt writes. */
  regions: readonly string[];
  /** The steps that have happened, in the form "type region machine". */
  readonly steps: Set<string>;
}

/** Follows the records of a run in which the configuration does not change. */
class CommitOrder {
  /** The time in µs at which each attempt first had a COMMIT-PRIMARY record stored, in order. */
  readonly committedUs: Map<string, number> = new Map();
  private readonly layout: Layout;
  private readonly attempts = new Map<string, Progress>();
  /** The records that their receiver has not acknowledged yet, by "sender receiver". */
  private readonly inFlight = new Map<string, Entry[]>();

  constructor(layout: Layout) {
    this.layout = layout;
  }

  /** Returns a description of the step that `message` has skipped, or undefined. */
  onMessage({ from, to, type, value, timeUs }: SentMessage): string | undefined {
    const entry = value as Entry;
    if (type === 'ack') {
      this.onAck(to, from, entry.sn, timeUs);
      return undefined;
    }
    const { tx, region, regions, isLocked } = entry.content as WriteRecord & LockReply;
    const attempt = this.attempts.get(tx) ?? { regions: [region], steps: new Set<string>() };
    this.attempts.set(tx, attempt);
    if (type === 'LOCK') attempt.regions = regions;
    if (type === 'LOCK-REPLY' && isLocked) attempt.steps.add(`lock ${region} ${from}`);
    this.inFlight.set(`${from} ${to}`, [...(this.inFlight.get(`${from} ${to}`) ?? []), entry]);
    const missing = this.requiredBefore(type, attempt).find((step) => !attempt.steps.has(step));
    if (missing === undefined) return undefined;
    const [step, ofRegion, machine] = missing.split(' ');
    const state = step === 'lock' ? 'had not granted its locks' : `had not stored ${step}`;
    return `${from} wrote ${type} for ${tx}, but ${machine}, a replica of ${ofRegion}, ${state}`;
  }

  private onAck(sender: string, receiver: string, sn: number, timeUs: number): void {
    const entries = this.inFlight.get(`${sender} ${receiver}`) ?? [];
    this.inFlight.set(
      `${sender} ${receiver}`,
      entries.filter((entry) => entry.sn > sn),
    );
    for (const { type, content } of entries.filter((entry) => entry.sn <= sn)) {
      const { tx, region } = content as WriteRecord;
      this.attempts.get(tx)!.steps.add(`${type} ${region} ${receiver}`);
      if (type === 'COMMIT-PRIMARY' && !this.committedUs.has(tx)) this.committedUs.set(tx, timeUs);
    }
  }

  private requiredBefore(type: string, { regions, steps }: Progress): string[] {
    const isCommitting = [...steps].some((step) => step.startsWith('COMMIT'));
    return regions.flatMap((region) => {
      const [primary, ...backups] = initialReplicasOf(this.layout, region);
      if (type === 'COMMIT-BACKUP') return [`lock ${region} ${primary}`];
      if (type === 'COMMIT-PRIMARY') return backups.map((id) => `COMMIT-BACKUP ${region} ${id}`);
      // A coordinator may also truncate an attempt that it has aborted.
      return type === 'TRUNCATE' && isCommitting ? [`COMMIT-PRIMARY ${region} ${primary}`] : [];
    });
  }
}

/** Starts recording the messages that {@link expectCommitOrder} needs. */
export function recordCommits(t: Run): Traffic {
  const type = ['LOCK', 'LOCK-REPLY', 'COMMIT-BACKUP', 'COMMIT-PRIMARY', 'TRUNCATE', 'ack'];
  return new Traffic(t, { type });
}

/** Asserts that the primaries store the balances that the final audit has read. */
export function expectStored(t: Run, observer: FarmObserver): void {
  const audit = t.history.lines.at(-1)!.output as { readonly values: number[] } | undefined;
  if (audit === undefined) return;
  for (const [i, key] of withReplacements(t, accounts(t.params.keys)).entries()) {
    const stored = observer.storedValueOf(key);
    t.expect(STORED_CHECK, stored === audit.values[i], () => ({
      message: `the final audit read ${key} = ${audit.values[i]}, but its primary stores ${stored}`,
      kind: 'the primary stores another balance',
    }));
  }
}

/** Asserts that no record was written, and no commit was reported, before its turn. */
export function expectCommitOrder(t: Run, layout: Layout, traffic: Traffic): void {
  const order = new CommitOrder(layout);
  for (const message of traffic.messages()) {
    const problem = order.onMessage(message);
    t.expect(ORDER_CHECK, problem === undefined, () => ({
      message: problem!,
      kind: `${message.type} was written too early`,
    }));
  }
  // The IDs of attempts are the coordinator's own, so compare only how many have reached each step.
  const committedUs = [...order.committedUs.values()];
  const changesBalance = ({ steps }: Transaction): boolean => !steps.every(isRead);
  const returned = t.history.lines
    .filter(({ input, status }) => status === 'ok' && changesBalance(input as Transaction))
    .toSorted((a, b) => a.completedUs! - b.completedUs!);
  const returnedUs = returned.map(({ completedUs }) => completedUs!);
  const early = returnedUs.findIndex((us, i) => us < (committedUs[i] ?? Infinity));
  t.expect(ORDER_CHECK, early === -1, () => ({
    message:
      `at ${returnedUs[early]} µs, ${early + 1} transactions that write had returned, but fewer ` +
      'had a COMMIT-PRIMARY record stored at a primary',
    kind: 'a commit was reported too early',
    subject: { node: returned[early]!.client },
  }));
}

/** Asserts that the recorded LOCK records name no object except `written`. */
export function expectOnlyLocked(t: Run, traffic: Traffic, written: string): void {
  for (const { from, value } of traffic.messages({ type: 'LOCK' })) {
    const { tx, writes } = (value as Entry).content as WriteRecord;
    const other = writes.find(({ key }) => key !== written);
    t.expect(OPTIMISTIC_CHECK, other === undefined, () => ({
      message: `${from} locked ${other!.key} for ${tx}, but transactions write only ${written}`,
      kind: 'a read takes a lock',
    }));
  }
}

/** Asserts that no application has given up on a transaction. */
export function expectAllReturned(t: Run): void {
  const abandoned = t.history.lines.filter(({ status }) => status !== 'ok').length;
  t.expectInTime(RETURN_CHECK, abandoned === 0, () => ({
    message: `applications gave up on ${abandoned} transactions, although no machine failed`,
    kind: 'a transaction got no reply',
  }));
}
