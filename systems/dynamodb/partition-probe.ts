/**
 * Tests one partition on its own, with a random sequence of requests whose replies the handout
 * prescribes. Clients rarely produce some of these requests, such as a prepare with an old
 * timestamp for a deleted item. Now and then, the partition is restored from its snapshot.
 */
import { accounts, FIRST_BALANCE, type Tester } from '../../framework/authoring/index.ts';
import { type Env, pack, type Random } from '../../sim/index.ts';
import type { DynamoPartition } from './contract.ts';
import type { Found, Operation, PartitionRequest, PrepareRequest, Vote } from './messages.ts';
import type { TableLayers } from './reference.ts';
import { valueText } from '../../framework/common/value-text.ts';

export const OLD_TIMESTAMP_CHECK = "a partition rejects a timestamp that is below an item's";
export const CHECKED_ITEM_CHECK = 'a commit also gives its timestamp to the items that it checked';
export const REPLY_CHECK = 'a partition replies to each request as specified';

const KEYS = accounts(3);
const REQUESTS = 600;
/** The gap between two fresh timestamps. Single writes add less than this to a timestamp. */
const TS_STEP = 10 * REQUESTS;

/** The facts about one item that determine the partition's replies. */
interface ItemModel {
  value: number;
  /** The timestamp of the last transaction that wrote or deleted the item. */
  writtenTs: number;
  /** The timestamp of the last committed transaction that only checked the item. */
  checkedTs: number;
  /** True if the item has been deleted since a transaction last wrote it. */
  isDeleted?: boolean | undefined;
  /** The prepared transaction that includes the item. */
  pending?: PrepareRequest | undefined;
  /** The `lsn` of the last `get`, if the item has changed since then. */
  staleLsn?: number | undefined;
  lsn?: number | undefined;
}

class PartitionProbe {
  private readonly t: Tester<unknown, TableLayers>;
  private readonly env: Env;
  private readonly random: Random;
  private readonly ordersChecks: boolean;
  private readonly items = new Map(
    KEYS.map((key): [string, ItemModel] => [
      key,
      { value: FIRST_BALANCE, writtenTs: 0, checkedTs: 0 },
    ]),
  );
  /** The requests that must change nothing if they arrive again, with their first replies. */
  private readonly repeatable: [request: PartitionRequest, reply: unknown][] = [];
  private partition: DynamoPartition;
  private requests = 0;

  constructor(t: Tester<unknown, TableLayers>, env: Env, ordersChecks: boolean) {
    this.t = t;
    this.env = env;
    this.random = env.random;
    this.ordersChecks = ordersChecks;
    this.partition = this.makePartition();
  }

  /** Sends one random request, and then reads all items. */
  step(): void {
    this.requests++;
    const kinds = ['prepare', 'prepare', 'finish', 'finish', 'write', 'repeat', 'restore'] as const;
    this[this.random.pick(kinds)]();
    this.verifyItems();
  }

  private prepare(): void {
    const { random } = this;
    const [first = '', second = ''] = random.shuffle(KEYS);
    const { writtenTs, checkedTs, isDeleted } = this.item(first);
    const itemTs = Math.max(writtenTs, this.ordersChecks ? checkedTs : 0);
    const oldTs = itemTs - random.below(2);
    // Equal timestamps, and deleted or checked items, are special cases. They come later in the
    // run, so that a partition that ignores timestamps altogether is reported as such.
    const isPlain = oldTs < writtenTs && isDeleted !== true;
    const isOld = itemTs > 0 && random.chance(1, 2) && (isPlain || this.requests > REQUESTS / 3);
    // A second item could hide a wrong yes for the first, so an old request rarely has one.
    const keys = random.chance(1, isOld ? 6 : 2) ? [first, second] : [first];
    const operations = keys.map((key) => this.drawOperation(key));
    const ts = isOld ? oldTs : TS_STEP * this.requests;
    const request = { id: `t${this.requests}`, ts, operations: random.shuffle(operations) };
    const vote = this.send({ op: 'prepare', ...request });
    if (isOld) {
      const writtenCheck = isPlain ? OLD_TIMESTAMP_CHECK : REPLY_CHECK;
      this.t.expect(ts <= writtenTs ? writtenCheck : CHECKED_ITEM_CHECK, vote !== 'yes', () => ({
        message:
          `the partition accepted ${valueText(request)}, although a transaction on ` +
          `${first} has committed with the timestamp ${itemTs}`,
        kind: 'an old timestamp was accepted',
      }));
    }
    this.expectVote(request, vote, [
      ...this.refusalsOf(operations),
      ...(isOld ? ['too late'] : []),
    ]);
    if (vote === 'yes') for (const key of keys) this.item(key).pending = request;
  }

  private finish(): void {
    const { pending } = this.item(this.random.pick(KEYS));
    if (pending === undefined) return;
    this.expectVote(pending, this.send({ op: 'prepare', ...pending }), []);
    const op = this.random.pick(['commit', 'commit', 'cancel'] as const);
    this.repeatable.push([{ op, id: pending.id }, this.send({ op, id: pending.id })]);
    for (const operation of pending.operations) {
      const item = this.item(operation.key);
      item.pending = undefined;
      if (op === 'cancel') continue;
      item[operation.op === 'check' ? 'checkedTs' : 'writtenTs'] = pending.ts;
      if (operation.op !== 'check') item.isDeleted = false;
      this.apply(operation);
    }
  }

  private write(): void {
    const operation = this.drawOperation(this.random.pick(KEYS));
    if (operation.op === 'check') return;
    const [client, number] = [this.random.pick(['c0', 'c1']), this.requests];
    const request = { op: 'write', id: `w${number}`, client, number, operation } as const;
    const vote = this.send(request);
    this.expectVote(request, vote, this.refusalsOf([operation]));
    if (vote === 'yes') this.apply(operation);
    this.repeatable.push([request, vote]);
  }

  private repeat(): void {
    if (this.repeatable.length === 0) return;
    const [request, firstReply] = this.random.pick(this.repeatable.slice(-5));
    const reply = this.send(request);
    // A partition remembers only the reply to each client's last write.
    const isForgotten = this.repeatable.some(
      ([later]) =>
        request.op === 'write' &&
        later.op === 'write' &&
        later.client === request.client &&
        later.number > request.number,
    );
    this.expectReply(isForgotten || reply === firstReply, request, reply, firstReply);
  }

  private restore(): void {
    const snapshot = this.partition.snapshot();
    this.partition = this.makePartition();
    this.partition.restore(snapshot);
    this.env.log('restored the partition from its snapshot');
  }

  private verifyItems(): void {
    const request = { op: 'get', keys: KEYS } as const;
    const found = this.partition.doOp(request) as readonly Found[];
    const holders = this.partition.pending();
    for (const [key, item] of this.items) {
      const { value, isPending, lsn } = found.find((one) => one.key === key) ?? {};
      const actual = {
        key,
        value,
        isPending,
        pending: holders.get(key),
        hasNewLsn: lsn !== item.staleLsn,
      };
      const { id: pending } = item.pending ?? {};
      const expected = {
        key,
        value: item.value,
        isPending: pending !== undefined,
        pending,
        hasNewLsn: true,
      };
      this.expectReply(
        JSON.stringify(actual) === JSON.stringify(expected),
        request,
        actual,
        expected,
      );
      [item.lsn, item.staleLsn] = [lsn, undefined];
    }
  }

  private drawOperation(key: string): Operation {
    const { random } = this;
    const op = random.pick(['put', 'update', 'delete', 'check'] as const);
    const { value } = this.item(key);
    const condition = random.pick([
      {},
      {},
      { expected: value },
      { expected: value },
      { expected: value === 0 ? 1 : 0 },
    ]);
    const amount = op === 'put' || op === 'update' ? { value: random.between(0, 9) } : {};
    return { op, key, ...amount, ...condition };
  }

  private refusalsOf(operations: readonly Operation[]): string[] {
    return operations.flatMap(({ key, expected }) => {
      const { pending, value } = this.item(key);
      const isFalse = expected !== undefined && expected !== value;
      return [
        ...(pending === undefined ? [] : ['conflict']),
        ...(isFalse ? ['condition failed'] : []),
      ];
    });
  }

  private apply({ op, key, value = 0 }: Operation): void {
    const item = this.item(key);
    const before = item.value;
    item.value = { put: value, update: before + value, delete: FIRST_BALANCE, check: before }[op];
    if (op === 'delete') item.isDeleted = true;
    if (item.value !== before) item.staleLsn = item.lsn;
  }

  /** Asserts that a vote is yes if there are no `refusals`, and otherwise any one of them. */
  private expectVote(request: object, vote: unknown, refusals: readonly string[]): void {
    const allowed = refusals.length === 0 ? ['yes'] : [...new Set(refusals)];
    this.expectReply(allowed.includes(vote as Vote), request, vote, allowed.join(' or '));
  }

  private expectReply(holds: boolean, request: object, actual: unknown, expected: unknown): void {
    this.t.expect(REPLY_CHECK, holds, () => ({
      message:
        `in step ${this.requests}, ${valueText(request)} gave ${valueText(actual, 1000)}, ` +
        `but should give ${valueText(expected, 1000)}`,
      kind: 'a reply is wrong',
    }));
  }

  private send(request: PartitionRequest): unknown {
    const reply = this.partition.doOp(pack(request).value as PartitionRequest);
    this.env.log(`${JSON.stringify(request)} -> ${JSON.stringify(reply)}`);
    return reply;
  }

  private item(key: string): ItemModel {
    return this.items.get(key)!;
  }

  private makePartition(): DynamoPartition {
    const { makeDynamoPartition, partition } = this.t.layers(this.env);
    return makeDynamoPartition({ firstValue: FIRST_BALANCE }, partition);
  }
}

/**
 * Adds a node that tests a partition of its own, and waits for it.
 * @param ordersChecks true if a commit must also give its timestamp to the items that it checked
 */
export function probePartition(
  t: Tester<unknown, TableLayers>,
  ordersChecks: boolean,
): Promise<void> {
  t.addClient('probe', (env) => {
    const probe = new PartitionProbe(t, env, ordersChecks);
    for (let i = 0; i < REQUESTS; i++) probe.step();
  });
  return t.clientsDone();
}
