/**
 * Bugs in Go. The course asks that solutions are not published, so the repository has only stubs.
 * If FAULTLAB_GO_SOLUTIONS names a complete solution, some of its known bugs are planted too.
 */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Program } from './bugs.ts';

const GO = { group: 'Go', options: ['--impl', '.'] };

const STUBS: readonly Program[] = [
  {
    ...GO,
    folder: 'tools/go/testing/fixed-leader',
    file: 'raft1/raft.go',
    bugs: [
      ['skips an index', 'raft/basic-agree', 1, ['s.last++', 's.last += 2']],
      ['leaves a peer out', 'raft/basic-agree', 1, ['range s.peers', 'range s.peers[1:]']],
    ],
  },
  {
    ...GO,
    folder: 'tools/go/testing/unlocked-server',
    file: 'kvsrv1/server.go',
    bugs: [['skips a version', 'kv/reliable-put', 1, ['args.Version + 1', 'args.Version + 2']]],
  },
];

/** The scenario in which each known bug of the complete solution fails. */
const SCENARIOS: Readonly<Record<string, string>> = {
  'r9-late-votes': 'raft/late-votes',
  'r11-up-to-date-by-term': 'raft/fail-agree',
  'r13-commits-old-terms': 'raft/figure-8-by-hand',
  'r35-drops-snapshot': 'raft/snapshot-install-crash',
  'vote-not-saved': 'raft/forgetful-voter',
  'applies-under-lock': 'raft/snapshot-basic',
  'kv1-never-maybe': 'kv/unreliable-net',
  'lk5-same-id': 'lock/many-clients-reliable',
  'waits-for-ever': 'rsm/leader-partition',
};

type KnownBug = Readonly<Record<'id' | 'file' | 'from' | 'to', string>>;

function knownBugs(solutions: string | undefined): Program[] {
  if (solutions === undefined) return [];
  const all = JSON.parse(readFileSync(join(solutions, 'mistakes.json'), 'utf8')) as KnownBug[];
  const folder = resolve(solutions, 'right');
  return all
    .filter(({ id }) => id in SCENARIOS)
    .map(({ id, file, from, to }) => ({
      ...GO,
      folder,
      file,
      bugs: [[id, SCENARIOS[id]!, 1, [from, to]]],
    }));
}

export const goBugs: readonly Program[] = [
  ...STUBS,
  ...knownBugs(process.env['FAULTLAB_GO_SOLUTIONS']),
];
