import { expect, test } from 'vitest';
import type { RawRecord } from './raw-trace.ts';
import { fieldsInTrace } from './traced-fields.ts';

/** Returns the trace of a server that counts from 0, is elected and sends its first entry. */
function trace(leaderCommit: number): RawRecord[] {
  const set = (values: object, entries: object[] = []): object => ({
    kind: 'fields',
    held: [],
    changes: [
      ...Object.entries(values).map(([name, value]: [string, unknown]) => ({ name, value })),
      { name: 'items', from: 0, entries },
    ],
  });
  const call = (method: string, value: object): object => ({ kind: 'call', method, value });
  return [
    set({ term: 0, timerState: 0, status: 7, commit: -1, lastApplied: -1 }),
    set({ term: 1, timerState: 1, status: 8 }),
    call('Raft.RequestVote', { Term: 1 }),
    set({ status: 9 }, [{ Term: 1, $command: 100 }]),
    call('Raft.AppendEntry', {
      Term: 1,
      PrevIndex: -1,
      Commit: leaderCommit,
      Logs: [{ Term: 1, Cmd: 100 }],
    }),
  ] as RawRecord[];
}

test('finds the fields that agree with the RPCs, and leaves out an unused one', () => {
  expect(fieldsInTrace(trace(-1))).toMatchObject({
    role: { name: 'status', leader: 9, follower: 7 },
    log: 'items',
    placeholders: 0,
    commitIndex: { name: 'commit', offset: 1 },
    lastApplied: undefined,
  });
});

test('a plausible name is not enough', () => {
  expect(fieldsInTrace(trace(5))).toBeUndefined();
});
