/**
 * Scenarios that test name nodes and thin clients on generated chains, without waiting for miners.
 */
import type { Tester } from '../../framework/authoring/index.ts';
import {
  Falsifier,
  LIE_KINDS,
  type LieKind,
  MALFORMED_KINDS,
} from '../../framework/authoring/system/falsify.ts';
import type { Random } from '../../sim/index.ts';
import { ChainGenerator, type ExpectedBlock, FULL_LENGTH, nextLevel } from './chain-generator.ts';
import { CONFIRMATIONS, FIRST_LEVEL, type Level, type Miner, type NameRecord } from './contract.ts';
import { NAME_NODES } from './nodes.ts';
import { type BlockstackObserver, describeRecord } from './observer.ts';
import type { BlockstackLayers } from './reference.ts';
import type { BlockstackScenario } from './scenarios.ts';
import type { BlockstackParams } from './workload.ts';
import { jsonText } from '../../framework/common/value-text.ts';
import { canonicalJson } from '../../sim/network/canonical-json.ts';

type BlockstackTester = Tester<BlockstackParams, BlockstackLayers>;
type Blocks = ReturnType<Miner['chain']>;

/** The names of the checks that only these scenarios have. */
export const GENERATED_CHECKS = {
  rules: 'a name node applies exactly the valid operations',
  height: 'a name node processes exactly the blocks that have ten confirmations',
} as const;

/** The time that a name node gets to react to a change of its miner's chain, in block intervals. */
const REACTION_INTERVALS = 300;

function generate(observer: BlockstackObserver, random: Random, length: number): ChainGenerator {
  const generator = new ChainGenerator(observer, random);
  while (generator.blocks.length < length) generator.addBlock();
  return generator;
}

/**
 * Returns the first `length` generated blocks, followed by `forked` empty blocks of a new branch.
 */
function branch(
  blocks: readonly ExpectedBlock[],
  length: number,
  forked: number,
  name: string,
): Blocks {
  return [
    ...blocks.slice(0, length).map(({ id, operations }) => ({ id, operations })),
    ...Array.from({ length: forked }, (_, i) => ({ id: `${name} ${i}`, operations: [] })),
  ];
}

async function waitUntil(t: BlockstackTester, isDone: () => boolean): Promise<void> {
  const { blockMs } = t.params;
  const untilMs = t.now() + REACTION_INTERVALS * blockMs;
  while (!isDone() && t.now() < untilMs) await t.sleep(blockMs);
}

/**
 * Describes the first difference between a name node's state after a block and the expected one.
 */
function differenceAt(
  level: Level,
  names: ReadonlyMap<string, NameRecord>,
  expected: ExpectedBlock,
): string | undefined {
  const listed = ({ operations }: Level): string[] => operations.map(canonicalJson);
  const [applied, valid] = [listed(level), listed(expected.level)];
  const extra = applied.find((one, i) => !valid.includes(one) || applied.indexOf(one) < i);
  if (extra !== undefined)
    return `it has applied the invalid or replayed operation ${jsonText(extra, Infinity)}`;
  const missing = valid.find((one) => !applied.includes(one));
  if (missing !== undefined)
    return `it has ignored the valid operation ${jsonText(missing, Infinity)}`;
  for (const name of new Set([...names.keys(), ...expected.names.keys()])) {
    const [actual, wanted] = [names, expected.names].map((all) =>
      describeRecord(name, all.get(name)),
    );
    if (actual !== wanted) return `it has "${actual}" instead of "${wanted}"`;
  }
  const field = (['operationsHash', 'previous', 'consensus'] as const).find(
    (key) => String(level[key]) !== String(expected.level[key]),
  );
  return field && `the field "${field}" of its level is wrong`;
}

/**
 * Asserts that both name nodes reach `height`, and have the expected state from `fromHeight` on.
 */
async function expectProcessed(
  t: BlockstackTester,
  { nodes }: BlockstackObserver,
  blocks: readonly ExpectedBlock[],
  [fromHeight, height]: readonly [number, number],
): Promise<void> {
  await waitUntil(t, () => NAME_NODES.every((id) => (nodes.get(id)?.height() ?? 0) >= height));
  for (const [id, node] of nodes) {
    t.expect(GENERATED_CHECKS.height, node.height() === height, () => ({
      message: `${id} is at block ${node.height()}, but the last such block is block ${height}`,
      kind: 'the height is wrong',
    }));
    for (let h = fromHeight; h <= Math.min(height, node.height()); h++) {
      const difference = differenceAt(node.levelAt(h), node.namesAt(h), blocks[h - 1]!);
      t.expect(GENERATED_CHECKS.rules, difference === undefined, () => ({
        message: `${id} is wrong about block ${h}: ${difference}`,
        kind: 'the virtual chain is wrong',
      }));
    }
  }
}

const generatedChain: BlockstackScenario = {
  name: 'blockstack/generated-chain',
  description:
    'name nodes follow a chain of random valid and invalid operations, through short forks and ' +
    'restarts, until a long fork replaces a processed block',
  isChaos: true,
  plan: () => ({ profile: 'steady', clients: [] }),
  async run(t, { observer }) {
    const { blockMs } = t.params;
    const random = t.world.streams.stream('chain');
    const { blocks } = generate(observer, random, FULL_LENGTH + CONFIRMATIONS);
    let height = 0;
    while (height < FULL_LENGTH) {
      const before = height;
      height = Math.min(FULL_LENGTH, height + random.pick([1, 10, 30, 60]));
      // The next step replaces these blocks, which have at most nine confirmations.
      const forked = random.pick([0, 1, CONFIRMATIONS]);
      observer.staged = branch(blocks, height + CONFIRMATIONS - forked, forked, `tip ${height}`);
      await expectProcessed(t, observer, blocks, [before + 1, height]);
      if (random.chance(1, 3)) t.restart(random.pick(NAME_NODES));
      if (random.chance(1, 3)) {
        // A miner that has restarted can have a shorter chain, even on another branch.
        const length = random.pick([0, random.below(height), height - 1, height]);
        observer.staged = branch(blocks, length, random.below(CONFIRMATIONS), `old ${height}`);
        await t.sleep(3 * blockMs);
      }
    }
    observer.staged = branch(blocks, blocks.length, 0, '');
    await expectProcessed(t, observer, blocks, [1, height]);

    const depth = random.pick([1, 2, random.between(3, 60)]);
    await t.sleep(5 * blockMs);
    if (random.chance(1, 2)) t.restart(random.pick(NAME_NODES));
    observer.staged = branch(blocks, height - depth, depth + CONFIRMATIONS + 3, 'rewritten');
    await waitUntil(t, () => observer.stopped.size === NAME_NODES.length);
    const unaware = NAME_NODES.find((id) => !observer.stopped.has(id));
    t.expect(
      'a name node reports when a confirmed block is replaced',
      unaware === undefined,
      () => ({
        message: `${unaware} has not reported a fork that replaced its last ${depth} blocks`,
        kind: 'the fork was not reported',
      }),
    );
    // A node that has stopped must stay stopped, even if its own branch returns and grows.
    observer.staged = branch(blocks, blocks.length, 5, 'returned');
    await t.sleep(5 * blockMs);
    for (const [id, node] of observer.nodes) {
      t.expect(GENERATED_CHECKS.height, node.height() <= height, () => {
        return `${id} has processed more blocks after it reported a rewrite`;
      });
    }
  },
};

/**
 * A way to answer a thin client. It is called with the number of earlier fetches and the height.
 */
type LevelSource = (fetches: number, height: number) => Level;

/**
 * Returns lies for a walk of `steps` fetches. From some fetch on, they show the consistent chain
 * `forged`. In that fetch itself, any subset of the
 * level's fields stays genuine.
 */
function forgedWalks(
  genuine: readonly Level[],
  forged: readonly Level[],
  steps: number,
): LevelSource[] {
  const fields = Object.keys(FIRST_LEVEL) as (keyof Level)[];
  return Array.from({ length: steps * 2 ** fields.length }, (_, i): LevelSource => {
    const step = i % steps;
    const kept = fields.filter((__, bit) => (Math.floor(i / steps) >> bit) % 2 === 1);
    return (fetches, height) => {
      if (fetches !== step) return (fetches < step ? genuine : forged)[height]!;
      const entries = kept.map((field) => [field, genuine[height]![field]]);
      return { ...forged[height]!, ...Object.fromEntries(entries) };
    };
  });
}

/** Returns lies in which one fetch of a walk gets a level that is derived from the genuine one. */
function derivedWalks(
  genuine: readonly Level[],
  steps: number,
  random: Random,
  kinds: readonly LieKind[],
): LevelSource[] {
  const falsifier = new Falsifier();
  for (const level of genuine.slice(-20)) falsifier.remember('level', level);
  return kinds.flatMap((kind) =>
    Array.from({ length: steps }, (_, step): LevelSource => (fetches, height) => {
      const honest = { type: 'level', value: genuine[height]! };
      if (fetches !== step) return honest.value;
      return (falsifier.falsify(kind, honest, random, (changed) => changed) ?? honest)
        .value as Level;
    }),
  );
}

const THIN_CLIENT_CHECK = 'a thin client accepts genuine operations and rejects forged ones';

/** Returns a scenario that gives a thin client forged chains, and derived lies of these kinds. */
const proofsWith = (kinds: readonly LieKind[]): Omit<BlockstackScenario, 'name'> => ({
  atLeast: { 'detected lies': 10 },
  plan: () => ({ clients: [] }),
  async run(t, { observer }) {
    const { hash } = observer.cryptography;
    const random = t.world.streams.stream('chain');
    const { levels } = generate(observer, random, 70);
    const { makeThinClient, rules } = t.declaredLayers();
    // Discard log messages. This client does not run on a simulated node, so it has no trace.
    const client = makeThinClient({ hash, log: () => {} }, rules);
    for (const distance of [0, 1, 2 ** random.between(1, 6), random.between(2, 63), 63]) {
      const target = random.between(1, levels.length - 1 - distance);
      const trusted = {
        height: target + distance,
        consensus: levels[target + distance]!.consensus,
      };
      const walk = async (source: LevelSource): Promise<readonly [string | undefined, number]> => {
        let fetches = 0;
        const operations = await client.operationsAt(target, trusted, (height) =>
          Promise.resolve(source(fetches++, height)),
        );
        return [operations && canonicalJson(operations), fetches];
      };
      const truth = canonicalJson(levels[target]!.operations);
      const task = `block ${target}, from the trusted hash of block ${trusted.height}`;
      const forged = levels.slice(0, target);
      const invented = observer.transactionOf('x0', { op: 'revoke', name: 'any.id' }, '').data;
      while (forged.length < levels.length) {
        const { operations } = levels[forged.length]!;
        const isTarget = forged.length === target;
        const wrong = operations.length > 0 && random.chance(1, 2) ? [] : [...operations, invented];
        forged.push(nextLevel(forged, isTarget ? wrong : operations, hash));
      }
      // This is the handout's limit of lg(d + 1) + 1 fetches, rounded down.
      const steps = 32 - Math.clz32(distance + 1);
      for (const lie of [
        ...forgedWalks(levels, forged, steps),
        ...derivedWalks(levels, steps, random, kinds),
      ]) {
        const [result] = await walk(lie);
        if (result === undefined) t.count('detected lies');
        t.expect(THIN_CLIENT_CHECK, result === undefined || result === truth, () => ({
          message: `the thin client accepted forged operations for ${task}`,
          kind: 'forged operations were accepted',
        }));
      }
      const [result, fetches] = await walk((_, height) => levels[height]!);
      t.expect(THIN_CLIENT_CHECK, result === truth, () => ({
        message: `the thin client did not return the genuine operations of ${task}`,
        kind: 'genuine operations were rejected',
      }));
      t.expectWithin(
        'a thin client needs a logarithmic number of requests',
        fetches <= steps,
        () => ({
          subject: { height: target },
          message: `the thin client fetched ${fetches} levels for ${task}; the limit is ${steps}`,
        }),
      );
    }
  },
});

export const generatedScenarios: readonly BlockstackScenario[] = [
  generatedChain,
  {
    name: 'blockstack/generated-proofs',
    allow: ['no-result'],
    description:
      'a thin client verifies random blocks, and each field of each reply is forged in turn',
    ...proofsWith(LIE_KINDS),
  },
  {
    name: 'blockstack/malformed-lies',
    allow: ['no-result'],
    description: 'a thin client gets replies with huge numbers, wrong types and missing fields',
    part: 'malformed-messages',
    ...proofsWith(MALFORMED_KINDS),
  },
];
