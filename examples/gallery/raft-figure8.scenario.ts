/**
 * Raft's elections and log replication.
 *
 * Bug: a leader commits an entry of an earlier term once a majority stores it. A server whose last
 * entry has a later term can still be elected, and overwrite the entry.
 * Fix: a leader counts copies only for entries of its own term.
 * Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", Figure 8.
 */
import { defineScenario, type Env, type Timer } from 'faultlab';
import { committedEntriesNeverChange, healAndWrite, params, SERVERS, writer } from './parts.ts';
import type { ChosenValues } from './parts.ts';

type Entry = { term: number; value: string };
type RequestVote = { term: number; lastIndex: number; lastTerm: number };
type Append = { term: number; prev: number; prevTerm: number; entries: Entry[]; commit: number };
/** `index` is the last matching index, or after a rejection the index to try next as `prev`. */
type Appended = { term: number; ok: boolean; index: number };

/** One of three servers, so that it forms a majority with any one peer. Indexes start at 1. */
export class Raft {
  env: Env;
  fixed: boolean;
  peers: string[];
  state: { term: number; votedFor: string; log: Entry[] };
  role = 'follower';
  commit = 0;
  timer?: Timer;
  prevIndex = new Map<string, number>();
  waiting = new Map<Entry, (ok: boolean) => void>();

  constructor(env: Env, fixed: boolean) {
    this.env = env;
    this.fixed = fixed;
    this.peers = SERVERS.filter((id) => id !== env.id);
    this.state = env.disk.load('state', { term: 0, votedFor: '', log: [] });
  }

  start(): void {
    this.env.receive({
      requestVote: this.onRequestVote.bind(this),
      vote: this.onVote.bind(this),
      append: this.onAppend.bind(this),
      appended: this.onAppended.bind(this),
    });
    this.env.serve({ write: (value: string) => this.role === 'leader' && this.write(value) });
    this.become('follower');
  }

  campaign(): void {
    this.save({ term: this.state.term + 1, votedFor: this.env.id });
    const { term, log } = this.state;
    const request = { term, lastIndex: log.length, lastTerm: this.termAt(log.length) };
    for (const id of this.peers) this.env.send(id, 'requestVote', request);
    this.prevIndex.clear();
    this.become('candidate');
  }

  onRequestVote({ term, lastIndex, lastTerm }: RequestVote, from: string): void {
    if (!this.acceptTerm(term)) return;
    const { votedFor, log } = this.state;
    const isBehind = (lastTerm - this.termAt(log.length) || lastIndex - log.length) < 0;
    if (isBehind || (votedFor && votedFor !== from)) return;
    this.save({ votedFor: from });
    this.env.send(from, 'vote', term);
  }

  onVote(term: number): void {
    if (this.acceptTerm(term) && this.role === 'candidate') this.lead();
  }

  lead(): void {
    for (const id of this.peers) this.replicate(id);
    this.become('leader');
  }

  write(value: string): Promise<boolean> {
    const entry = { term: this.state.term, value };
    this.save({ log: [...this.state.log, entry] });
    for (const id of this.peers) this.replicate(id);
    return new Promise((resolve) => this.waiting.set(entry, resolve));
  }

  replicate(to: string): void {
    const { term, log } = this.state;
    const prev = this.prevIndex.get(to) ?? log.length;
    const suffix = { prev, prevTerm: this.termAt(prev), entries: log.slice(prev) };
    this.env.send(to, 'append', { term, commit: this.commit, ...suffix });
  }

  onAppend({ term, prev, prevTerm, entries, commit }: Append, from: string): void {
    const reply = (ok: boolean, index: number) =>
      this.env.send(from, 'appended', { term: this.state.term, ok, index });
    if (!this.acceptTerm(term)) return reply(false, 0);
    this.become('follower');
    if (this.termAt(prev) !== prevTerm) return reply(false, Math.min(this.commit, prev - 1));
    if (entries.some((entry, i) => entry.term !== this.termAt(prev + i + 1))) {
      this.save({ log: [...this.state.log.slice(0, prev), ...entries] });
    }
    this.commitUpTo(Math.min(commit, prev + entries.length));
    reply(true, prev + entries.length);
  }

  onAppended({ term, ok, index }: Appended, from: string): void {
    if (!this.acceptTerm(term) || this.role !== 'leader') return;
    this.prevIndex.set(from, index);
    if (!ok) return this.replicate(from);
    if (this.fixed && this.termAt(index) !== term) return;
    this.commitUpTo(index);
  }

  commitUpTo(index: number): void {
    if (index <= this.commit) return;
    const entries = this.state.log.slice(0, index);
    for (const entry of entries.slice(this.commit)) this.waiting.get(entry)?.(true);
    this.commit = index;
    this.env.show({ committed: entries.map(({ value }) => value) });
  }

  /** Steps down if a message has a later term. Returns false if it has an earlier one. */
  acceptTerm(term: number): boolean {
    if (term > this.state.term) {
      this.save({ term, votedFor: '' });
      this.become('follower');
    }
    return term === this.state.term;
  }

  /** Takes or keeps a role, and restarts the role's timer. */
  become(role: string): void {
    const { env } = this;
    this.role = role;
    this.timer?.cancel();
    if (role === 'leader') this.timer = env.setTimer(50, () => this.lead());
    else this.timer = env.setTimer(env.random.between(150, 300), () => this.campaign());
    env.show({ role, term: this.state.term });
  }

  termAt(index: number): number {
    return this.state.log[index - 1]?.term ?? 0;
  }

  save(change: Partial<Raft['state']>): void {
    this.state = { ...this.state, ...change };
    this.env.disk.save('state', JSON.stringify(this.state));
  }
}

export default defineScenario({
  name: 'raft-figure8',
  description: 'Raft servers commit the same entries',
  params,
  world: { profile: 'lan' },
  setup(t): ChosenValues {
    t.addNodes(SERVERS, (env) => new Raft(env, t.params.fixed).start());
    for (const id of ['c0', 'c1']) t.addClient(id, (env) => writer(env, 5));
    return [];
  },
  run: healAndWrite,
  invariants: [committedEntriesNeverChange],
});
