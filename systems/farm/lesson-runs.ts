/** The runs, moves and helpers of the lesson and its challenge. */
import {
  balanceRequest,
  type Lesson,
  type Move,
  transferRequest,
} from '../../framework/authoring/index.ts';

/**
 * In the lesson's run, key `k1` is in region r0 (on machines s0 and s1), and `k0` is in region r1
 * (on s2 and s3). Application `cN` runs on machine `sN`.
 */
export const run: Lesson['run'] = {
  scenario: 'farm/quiet',
  seed: '1',
  params: { machines: 4, regions: 2, backups: 1, clients: 1, operations: 1, keys: 2, chaosMs: 700 },
};

export const readK0: Move = balanceRequest(500, 'k0');
export const cutOffS2: Move = {
  do: 'partition',
  sides: [['s2'], ['manager', 's0', 's1', 's3']],
  atMs: 100,
};

/** One client reads k0, and can read k1 only after a transfer has changed both accounts. */
export const slowAudit: readonly Move[] = [
  { do: 'partition', sides: [['s1'], ['s0']], atMs: 100 },
  balanceRequest(110, 'k0', 'k1'),
  transferRequest(150),
  { do: 'heal', atMs: 200 },
];

/** s1 crashes after it has sent COMMIT-BACKUP, and before the acknowledgement arrives. */
export const crashDuringCommit: readonly Move[] = [
  transferRequest(100),
  { do: 'crash', node: 's1', atMs: 104.2 },
];
