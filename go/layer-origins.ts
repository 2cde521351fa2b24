import type { LayerOrigin } from '../harness/user-code/node-user-code.ts';

/** A part of a lab as students know it, and the layer of the scenarios that implements it. */
type Part = readonly [name: string, layer: string];

const RAFT: Part = ['Raft', 'makeRaft'];
const RSM: Part = ['replicated state machine', 'makeRsm'];

/** The parts that run in each kind of scenario, by the layer that identifies the kind. */
const STACKS: readonly (readonly [top: string, lab: number, parts: readonly Part[]])[] = [
  [
    'makeShardGroup',
    5,
    [
      RAFT,
      RSM,
      ['shard groups', 'makeShardGroup'],
      ['shard controller', 'makeShardCtrler'],
      ['sharded clerk', 'makeShardClerk'],
      ['configuration store', 'makeReplicatedKvServer'],
    ],
  ],
  [
    'makeReplicatedKvServer',
    4,
    [
      RAFT,
      RSM,
      ['replicated key/value server', 'makeReplicatedKvServer'],
      ['clerk', 'makeReplicatedKvClerk'],
      ['lock', 'makeLock'],
    ],
  ],
  ['makeRsm', 4, [RAFT, RSM]],
  ['makeRaft', 3, [RAFT]],
  [
    'makeKvServer',
    2,
    [
      ['key/value server', 'makeKvServer'],
      ['clerk', 'makeKvClerk'],
      ['lock', 'makeLock'],
    ],
  ],
  [
    'makeCoordinator',
    1,
    [
      ['coordinator', 'makeCoordinator'],
      ['worker', 'makeWorker'],
    ],
  ],
];

/**
 * Lists the parts that run in a scenario, and whether each is the user's or Faultlab's.
 * @param wanted the scenario's layers
 * @param provided the layers that the Go solution provides for this scenario
 */
export function layerOrigins(
  wanted: readonly string[],
  provided: readonly string[],
): LayerOrigin[] {
  const [top = '', lab = 0, parts = []] = STACKS.find(([layer]) => wanted.includes(layer)) ?? [];
  // A server written in Go contains all layers below it, so Faultlab's state machine does not run.
  const isReplaced = (layer: string): boolean =>
    layer === 'makeRsm' && provided.includes(top) && !provided.includes(layer);
  return parts
    .filter(([, layer]) => !isReplaced(layer))
    .map(([name, layer]) => ({ lab, name, layer, isUsers: provided.includes(layer) }));
}

/** Returns the layers that identify the scenarios of each lab, in the order of the labs. */
export function layersByLab(): string[][] {
  const labs = STACKS.filter(([top]) => top !== 'makeRsm');
  return labs.map(([, , parts]) => parts.map(([, layer]) => layer)).toReversed();
}

/** Returns a sentence such as "your code runs as Raft; Faultlab's code runs as clerk". */
export function describeOrigins(origins: readonly LayerOrigin[]): string {
  const names = (isUsers: boolean): string =>
    origins
      .filter((origin) => origin.isUsers === isUsers)
      // Only a few scenarios of a lab use the lock.
      .map(({ name, layer }) => (layer === 'makeLock' ? `${name} (if used)` : name))
      .join(', ');
  const reference = names(false);
  return `your code: ${names(true)}${reference === '' ? '' : `; Faultlab's code: ${reference}`}`;
}
