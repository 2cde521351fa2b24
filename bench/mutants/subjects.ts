/** Code to mutate, and the labs whose grade is to notice. */
export interface Subject {
  readonly files: readonly string[];
  readonly labs: readonly string[];
  /** The file whose exports take the place of our layers. Default: none. */
  readonly impl?: string;
}

const example = (name: string, lab: string): Subject => {
  const impl = `examples/${name}.ts`;
  return { files: [impl], labs: [lab], impl };
};

/** The decisions of our protocols. */
export const rules: Readonly<Record<string, Subject>> = {
  mapreduce: { files: ['mapreduce/rules.ts'], labs: ['1'] },
  kvsrv: {
    files: ['kvsrv/server-rules.ts', 'kvsrv/clerk-rules.ts', 'kvsrv/lock-rules.ts'],
    labs: ['2'],
  },
  raft: { files: ['raft/core/rules.ts'], labs: ['3'] },
  rsm: { files: ['raft/rsm/rules.ts'], labs: ['4'] },
  shardkv: { files: ['shardkv/group-rules.ts', 'shardkv/ctrler-rules.ts'], labs: ['5'] },
};

/** Every line of the independent implementations. */
export const examples: Readonly<Record<string, Subject>> = {
  'mapreduce-async': example('mapreduce-async', '1'),
  'kv-async': example('kv-async', '2'),
  'raft-async': example('raft-async', '3'),
  'kvraft-async': example('kvraft-async', '4'),
  'shardkv-async': example('shardkv-async', '5'),
};
