import { type Entry, withPort } from './parts.ts';
import { RAFT_CHECKS } from '../../../raft/checking/check-names.ts';

function nothing(): void {}

/** Known bugs in the state that must survive a crash (Figure 2, persistent state). */
export const persistence: readonly Entry[] = [
  {
    id: 'R2',
    title: 'The vote is not persisted',
    guarantee: RAFT_CHECKS.electionSafety,
    class: 'safety',
    lesson: 'A server that votes, crashes and restarts can vote a second time in the same term.',
    scenarios: ['raft/forgetful-voter', 'raft/chaos-5', 'raft/hunt-5'],
    ...withPort({
      persist: (_env, storage, changes, whole, done) => {
        const vote = changes.vote && { ...changes.vote, votedFor: undefined };
        storage.persist({ ...changes, vote }, whole, done);
      },
    }),
  },
  {
    id: 'R4',
    title: 'A server does not persist the entries that it appends',
    guarantee: 'acknowledged entries are durable',
    class: 'safety',
    lesson:
      'The leader counts every acknowledged entry as replicated. If a follower loses such an ' +
      'entry in a crash, a committed entry may no longer be stored on a majority.',
    scenarios: ['raft/chaos-5'],
    ...withPort({
      persist: (_env, storage, changes, whole, done) =>
        storage.persist({ ...changes, log: undefined }, whole, done),
    }),
  },
  {
    id: 'R27',
    title: 'A newer term is not persisted when stepping down',
    guarantee: 'terms never decrease, even across a crash',
    class: 'safety',
    lesson:
      'A server that forgets a term that it has seen can vote in that term again, or become ' +
      'its leader again.',
    scenarios: ['raft/forgotten-term', 'raft/chaos-5', 'raft/hunt-5'],
    ...withPort({
      persist: (_env, storage, changes, whole, done) => {
        const vote = changes.vote?.votedFor === undefined ? undefined : changes.vote;
        storage.persist({ ...changes, vote }, whole, done);
      },
    }),
  },
  {
    id: 'R29',
    title: 'Everything is persisted 5 ms late',
    guarantee: 'externally visible state is durable',
    class: 'safety',
    lesson:
      'The right fields are persisted, but after the reply is sent. A server that crashes in ' +
      'between forgets what it acknowledged. A tester that never crashes a server in that ' +
      'window misses the bug.',
    scenarios: ['raft/chaos-5'],
    ...withPort({
      persist: (env, storage, changes, whole, done) => {
        const now = whole();
        env.setTimer(5, () => storage.persist(changes, () => now, nothing));
        done();
      },
    }),
  },
];
