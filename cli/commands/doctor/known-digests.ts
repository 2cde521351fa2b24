/** The expected digests of seed 1 of some scenarios. `npm run refresh` updates them. */
export const knownDigests: Readonly<Record<string, string>> = {
  'mapreduce/chaos-shared': 'ce7a79ee8b9c00fa',
  'kv/chaos': '25e5b8be981f6590',
  'lock/chaos': 'e097b6f4521ae8e4',
  'raft/chaos-3': '1a3511b48ec29cfc',
  'kvraft/first-after-restart': 'f639aca0958ca7af',
  'shardkv/join-basic': 'bb1e715781560e6a',
};
