/**
 * The expected digests of seed 1 of some scenarios. If a change alters these runs on purpose, copy
 * the new digests from the output of `faultlab doctor`.
 */
export const knownDigests: Readonly<Record<string, string>> = {
  'mapreduce/chaos-shared': 'a5a38012fd13a947',
  'kv/chaos': '25e5b8be981f6590',
  'lock/chaos': 'e097b6f4521ae8e4',
  'raft/chaos-3': 'a577d482dca08ec7',
  'kvraft/first-after-restart': '4125790475963d80',
  'shardkv/join-basic': '1a0a51cb45f46306',
};
