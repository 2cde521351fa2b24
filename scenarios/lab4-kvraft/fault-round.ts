import type { Tester } from '../../framework/definitions/define/tester.ts';
import type { Booted, Replicas } from './replicas.ts';
import { describeStep } from '../../framework/definitions/define/revealed.ts';

/** A flag that a test shares with its clients. The test sets `isOver` to make them stop. */
export interface Stage {
  isOver: boolean;
}

export interface Troubles {
  readonly partitions: boolean;
  readonly crashes: boolean;
}

/** Fault-free time at the start of a round, in ms. */
const QUIET_MS = 1000;
/** Length of the phase of repeated partitions, in ms. */
const PARTITIONS_MS = 3000;
/** The minimum and maximum time for which one random partition lasts, in ms. */
const SPLIT_MS = [1000, 1200] as const;
/** Recovery time after a partition heals or the servers restart, in ms. */
const RECOVERY_MS = 1000;
const DOWN_MS = 1000;
/** How long each server is down during a rolling restart, in ms. */
const ONE_DOWN_MS = 300;
/** How long all servers are up between two steps of a rolling restart, in ms. */
const ALL_UP_MS = 100;

/**
 * Injects the faults of one test round. The round starts without faults. If enabled, random
 * partitions follow, and then crashes: first a rolling restart, during which clients can still make
 * progress, and then a crash of all servers. The servers get time to recover after the partitions
 * and after the crashes.
 * @param between called at the end of every phase
 */
export async function throughTroubles<B extends Booted>(
  t: Pick<Tester<unknown, unknown>, 'sleep' | 'world'>,
  replicas: Replicas<B>,
  { partitions, crashes }: Troubles,
  between: () => void,
): Promise<void> {
  await t.sleep(QUIET_MS);
  between();
  if (partitions) {
    describeStep(replicas.t, () => 'partition the servers at random');
    const until = t.world.now() + PARTITIONS_MS;
    while (t.world.now() < until) await splitForAWhile(t, replicas);
    between();
    replicas.heal();
    await t.sleep(RECOVERY_MS);
    between();
  }
  if (crashes) {
    await restartInTurn(t, replicas);
    describeStep(replicas.t, () => 'shut down all servers, and restart them');
    replicas.shutDown();
    await t.sleep(DOWN_MS);
    replicas.startAgain();
    await t.sleep(RECOVERY_MS);
    between();
  }
}

/**
 * Injects the faults of one test round as the course's tests do. The servers are repeatedly
 * partitioned until the clients have finished their outstanding operations. Then all servers crash
 * and restart. {@link throughTroubles} is the stricter alternative.
 */
export async function troublesAtTheEnd<B extends Booted>(
  t: Pick<Tester<unknown, unknown>, 'sleep' | 'world'>,
  replicas: Replicas<B>,
  { partitions, crashes }: Troubles,
  clientsDone: Promise<void>,
): Promise<void> {
  const clients = { areDone: false };
  const done = clientsDone.then(() => void (clients.areDone = true));
  if (partitions) {
    describeStep(
      replicas.t,
      () => 'partition the servers at random until the clients have finished',
    );
    do await splitForAWhile(t, replicas);
    while (!clients.areDone);
    replicas.heal();
    await t.sleep(RECOVERY_MS);
  }
  await done;
  if (!crashes) return;
  describeStep(replicas.t, () => 'shut down all servers, and restart them');
  replicas.shutDown();
  await t.sleep(DOWN_MS);
  replicas.startAgain();
}

async function restartInTurn<B extends Booted>(
  t: Pick<Tester<unknown, unknown>, 'sleep'>,
  replicas: Replicas<B>,
): Promise<void> {
  describeStep(replicas.t, () => 'restart the servers one after the other');
  for (const i of replicas.ids.keys()) {
    replicas.shutDown([i]);
    await t.sleep(ONE_DOWN_MS);
    replicas.startAgain();
    await t.sleep(ALL_UP_MS);
  }
}

/** Randomly assigns each server to one side of a partition, and waits for about a second. */
async function splitForAWhile<B extends Booted>(
  t: Pick<Tester<unknown, unknown>, 'sleep' | 'world'>,
  replicas: Replicas<B>,
): Promise<void> {
  const random = t.world.streams.stream('script');
  const sides: [number[], number[]] = [[], []];
  for (const i of replicas.ids.keys()) sides[random.below(2)]!.push(i);
  replicas.partition(sides);
  await t.sleep(random.between(...SPLIT_MS));
}
