import { describe, expect, test } from 'vitest';
import { findModule } from '../build/node-module.ts';
import { edited, fixedLeader, hasGo, open, run, withFiles } from '../testing/node-solutions.ts';
import { findPersisterEdits } from './node-persister-edits.ts';

const FILE = 'tester1/persister.go';

/** A persister whose methods are unedited. Nothing uses the added field or the added method. */
const SOURCE = `package tester
import "sync"
type Persister struct {
	mu sync.Mutex
	raftstate, snapshot []byte
	saves int
}
func clone(data []byte) []byte { return append([]byte{}, data...) }
func (ps *Persister) count() { ps.saves++ }
func (ps *Persister) Save(state, image []byte) {
	ps.mu.Lock(); defer ps.mu.Unlock()
	ps.raftstate = clone(state)
	ps.snapshot = clone(image)
	// more
}
func (ps *Persister) ReadRaftState() []byte {
	ps.mu.Lock(); defer ps.mu.Unlock()
	return clone(ps.raftstate)
}
`;

const editsOf = (source: string): ReturnType<typeof findPersisterEdits> =>
  findPersisterEdits(findModule(withFiles(fixedLeader, { [FILE]: source })));

test.each([
  ['comments and other parameter names', SOURCE],
  ['a BOM and CRLF', `\uFEFF${SOURCE.replaceAll('\n', '\r\n')}`],
  ['no copies, as in 2020', SOURCE.replace(/func clone.*|clone\((.*)\)/g, '$1')],
])('a persister with %s is unedited', (_, source) => {
  expect(editsOf(source)).toEqual({ methods: new Set() });
});

test.each([
  ['// more', 'println("saved")'],
  ['ps.snapshot = clone(image)', ''],
  ['clone(state)', 'state'],
  ['image []byte', 'image []byte, caller string'],
])('Save is edited if "%s" becomes "%s"', (from, to) => {
  expect(editsOf(SOURCE.replace(from, to))).toEqual({ methods: new Set(['Persister.Save']) });
});

test('no edit runs if one of them needs files', () => {
  const source = SOURCE.replace('// more', 'println()').replace(
    'return clone(ps.raftstate)',
    'state, _ := os.ReadFile("state"); return state',
  );
  const { methods, note } = editsOf(source);
  expect(methods.size).toBe(0);
  expect(note).toContain('Persister.Save, Persister.ReadRaftState, because they use os.ReadFile');
});

describe.skipIf(!hasGo)('the simulator', { timeout: 300_000 }, () => {
  test('runs an edited Save together with the edited method that reads', async () => {
    const checks = `p.Save([]byte("a"), nil)
      if p.RaftStateSize() != 2 || string(p.ReadRaftState()) != "a" { panic("replaced") }
      return &Server{`;
    const module = withFiles(edited(fixedLeader, 'raft1/raft.go', 'return &Server{', checks), {
      [FILE]: SOURCE.replace('clone(state)', 'append([]byte{1}, state...)').replace(
        'clone(ps.raftstate)',
        'clone(ps.raftstate[1:])',
      ),
    });
    const { verdict, reason } = await run(module, 'raft/initial-election');
    expect({ verdict, reason }).toEqual({ verdict: 'pass' });
  });

  test('says that it replaces a Save whose helper uses an added field', async () => {
    const module = withFiles(fixedLeader, { [FILE]: SOURCE.replace('// more', 'ps.count()') });
    const { info } = await open(module, 'raft/initial-election');
    expect(info.remarks?.join('\n')).toContain(
      'ignores your edits of Persister.Save, because they use the added field saves',
    );
  });
});
