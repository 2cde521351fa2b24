import type { LayerOrigin } from '../../../framework/definitions/define/code-runtime.ts';

/** A component's name in messages, and the name of the factory that creates it in scenarios. */
type Part = readonly [name: string, layer: string];

const RAFT: Part = ['Raft', 'makeRaft'];
const RSM: Part = ['replicated state machine', 'makeRsm'];

/**
 * The components that each kind of scenario runs. A scenario is matched to the first row whose
 * `top` names a factory that the scenario uses.
 */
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
 * Lists the components that run in a scenario, and whether each is the user's or Faultlab's.
 * @param wanted the names of the factories that the scenario uses, such as `makeRaft`
 * @param provided the factories that the Go solution provides for this scenario
 */
export function layerOrigins(
  wanted: readonly string[],
  provided: readonly string[],
): LayerOrigin[] {
  const [top = '', lab = 0, parts = []] = STACKS.find(([layer]) => wanted.includes(layer)) ?? [];
  // A server written in Go includes its own Raft and replicated state machine, so Faultlab's
  // replicated state machine does not run.
  const isReplaced = (layer: string): boolean =>
    layer === 'makeRsm' && provided.includes(top) && !provided.includes(layer);
  // Since 2025, the store of lab 5 is the single server of lab 2 instead of a replicated one.
  const isUsers = (layer: string): boolean =>
    provided.includes(layer) ||
    (lab === 5 && layer === 'makeReplicatedKvServer' && provided.includes('makeKvServer'));
  return parts
    .filter(([, layer]) => !isReplaced(layer))
    .map(([name, layer]) => ({ lab, name, layer, isUsers: isUsers(layer) }));
}

/**
 * Returns one list per lab, from lab 1 to lab 5, with the factories that the lab's scenarios use.
 */
export function layersByLab(): string[][] {
  const labs = STACKS.filter(([top]) => top !== 'makeRsm');
  return labs.map(([, , parts]) => parts.map(([, layer]) => layer)).toReversed();
}

/** Returns a line such as "your code: Raft; Faultlab's code: clerk". */
export function describeOrigins(origins: readonly LayerOrigin[]): string {
  const names = (isUsers: boolean): string =>
    origins
      .filter((origin) => origin.isUsers === isUsers)
      // Mark the lock as "(if used)", because only a few of a lab's scenarios use it.
      .map(({ name, layer }) => (layer === 'makeLock' ? `${name} (if used)` : name))
      .join(', ');
  const reference = names(false);
  return `your code: ${names(true)}${reference === '' ? '' : `; Faultlab's code: ${reference}`}`;
}
