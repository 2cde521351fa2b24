import { describe, expect, test } from 'vitest';
import { Cores, type Message } from '../testing/cores.ts';

/** Builds three servers. The first is the leader and has sent one command to the others. */
function led(): { readonly cores: Cores; readonly message: (name: string) => Message } {
  const cores = new Cores({ size: 3 });
  const message = (name: string): Message => cores.messages.get(name)!;
  cores.input(0, { type: 'ElectionTimeout' });
  cores.arrive(message('v1'));
  cores.answer(message('v1'));
  cores.input(0, { type: 'Start', command: 'x' });
  return { cores, message };
}

describe('§5.5: follower and candidate crashes', () => {
  test('a repeated vote request after a crash gets the same vote', () => {
    const { cores, message } = led();
    cores.crash(1);
    cores.arrive(message('v1'));
    expect(message('v1').replies).toEqual([1, 2].map(() => ({ term: 1, voteGranted: true })));
    const args = { term: 1, candidateId: 2, lastLogIndex: 9, lastLogTerm: 1 };
    expect(cores.input(1, { type: 'RequestVote', args }).reply).toMatchObject({
      voteGranted: false,
    });
  });

  test('entries that are resent after a crash change nothing', () => {
    const { cores, message } = led();
    // e3 is the first AppendEntries that carries the command. e1 and e2 are the empty heartbeats
    // that the leader sent when it was elected.
    const entries = message('e3');
    cores.arrive(entries);
    const { persister } = cores.members[1]!;
    const state = persister.readState();
    cores.crash(1);
    for (let time = 0; time < 3; time++) cores.arrive(entries);
    expect(entries.replies).toEqual([1, 2, 3, 4].map(() => ({ term: 1, success: true })));
    expect(persister.readState()).toBe(state);
    expect(cores.members[1]!.core.state.log.lastIndex).toBe(1);
  });

  test('a snapshot that is resent after a crash changes nothing', () => {
    const { cores } = led();
    const args = {
      term: 1,
      leaderId: 0,
      lastIncludedIndex: 3,
      lastIncludedTerm: 1,
      snapshot: '["a","b","c"]',
    };
    const first = cores.input(2, { type: 'InstallSnapshot', args });
    cores.crash(2);
    const second = cores.input(2, { type: 'InstallSnapshot', args });
    expect([first.reply, second.reply]).toEqual([{ term: 1 }, { term: 1 }]);
    expect(second).toMatchObject({ persist: undefined, apply: [] });
    expect(cores.members[2]!.service).toEqual(['a', 'b', 'c']);
  });

  test('requests to a server that is down are retried until it replies', () => {
    const { cores, message } = led();
    cores.lose(message('e3'));
    for (let beat = 0; beat < 20; beat++) {
      const before = cores.messages.size;
      cores.input(0, { type: 'HeartbeatTimeout' });
      const sent = [...cores.messages.values()].slice(before).find(({ request }) => {
        return request.to === 1;
      })!;
      expect(sent.request.method).toBe('AppendEntries');
      cores.lose(sent);
    }
    cores.input(0, { type: 'HeartbeatTimeout' });
    // The reply to a heartbeat shows what the server lacks, and the next request carries it.
    for (let time = 0; time < 2; time++) {
      const last = [...cores.messages.values()].findLast(({ request }) => request.to === 1)!;
      cores.arrive(last);
      cores.answer(last);
    }
    expect(cores.members[0]!.service).toEqual(['x']);
    expect(cores.members[0]!.core.state.progress[1]).toMatchObject({ matchIndex: 1 });
  });
});
