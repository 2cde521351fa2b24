import { expect, test } from 'vitest';
import { Trace } from '../../../sim/index.ts';
import { edited, fixedLeader, hasGo, open } from '../testing/node-solutions.ts';
import { decodeMessage } from './decode-messages.ts';

const REPLY = `type Op struct{ N int }

func init() { labgob.Register(Op{}) }

type Reply struct {
	Zero, Negative, Big int
	Flag bool
	Share float64
	Names map[uint8]string
	Pair [2]*Op
	None []int
	Data []byte
	Commands []interface{}
	Later int
}

var full = Reply{0, -300, 1<<62 + 1, true, 0.5, map[uint8]string{7: "é"}, [2]*Op{{1}, {}}, nil,
	[]byte{1, 2}, []interface{}{nil, "x", Op{1}, 2}, 3}`;

test.skipIf(!hasGo)(
  'a traced run has the fields of Go messages',
  async () => {
    const module = [
      ['type Reply struct{}', REPLY],
      ['"sync"', '"sync"; "6.5840/labgob"'],
      ['reply *Reply) {', 'reply *Reply) { *reply = full'],
    ].reduce((folder, [from, to]) => edited(folder, 'raft1/raft.go', from!, to!), fixedLeader);
    const target = await open(module, 'raft/basic-agree');
    const { trace } = await target.run({ from: { seed: '1' }, isTraced: true });
    const reply = Trace.from(trace).records.find(({ label }) => label === 'Apply.reply')!;

    expect(reply.payload).toEqual({
      zero: 0,
      negative: -300,
      big: '4611686018427387905',
      flag: true,
      share: 0.5,
      names: { 7: 'é' },
      pair: [{ N: 1 }, { N: 0 }],
      none: [],
      data: expect.stringMatching(/^\(2 bytes, hash/) as unknown,
      commands: [null, 'x', { N: 1 }, 2],
      later: 3,
    });
  },
  120_000,
);

test.each(['', 'plain text', '\x03\0\0\0\x03\0\0\0{A ', '\x03\0\0\0\x02\0\0\0Li\x7f'])(
  'the invalid message %j is left as it is',
  (bytes) => expect(decodeMessage(bytes)).toBe(bytes),
);
