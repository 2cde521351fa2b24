/** A fixed sequence of file system calls that triggers every error code in `FileReply`. */
import type { Tester } from '../../framework/authoring/index.ts';
import type { FileCall, FileReply } from './contract.ts';
import { valueText } from '../../framework/common/value-text.ts';

export const INVALID_CALLS_CHECK = 'invalid calls fail and change nothing';

type Case = readonly [call: FileCall, expected: FileReply];

const failsWith = (error: FileReply['error'], ...calls: FileCall[]): Case[] =>
  calls.map((call) => [call, { error }]);

const cases: readonly Case[] = [
  [{ op: 'mkdir', path: '/d' }, {}],
  [{ op: 'create', path: '/d/f' }, {}],
  [{ op: 'write', path: '/d/f', content: 'kept' }, {}],
  ...['', 'f', '/', '/d/', '/d//f'].flatMap((path) =>
    failsWith('EINVAL', { op: 'create', path }, { op: 'rename', path: '/d/f', to: path }),
  ),
  ...failsWith(
    'ENOENT',
    { op: 'create', path: '/missing/f' },
    { op: 'list', path: '/missing' },
    { op: 'write', path: '/missing', content: 'lost' },
    { op: 'unlink', path: '/d/missing' },
    { op: 'rename', path: '/d/f', to: '/missing/f' },
  ),
  ...failsWith(
    'ENOTDIR',
    { op: 'mkdir', path: '/d/f/g' },
    { op: 'list', path: '/d/f' },
    { op: 'rename', path: '/d/f', to: '/d/f/g' },
  ),
  ...failsWith(
    'EISDIR',
    { op: 'read', path: '/d' },
    { op: 'write', path: '/d', content: 'lost' },
    { op: 'unlink', path: '/d' },
    { op: 'rename', path: '/d', to: '/e' },
  ),
  ...failsWith(
    'EEXIST',
    { op: 'create', path: '/d/f' },
    { op: 'mkdir', path: '/d/f' },
    { op: 'rename', path: '/d/f', to: '/d' },
    { op: 'rename', path: '/d/f', to: '/d/f' },
  ),
  [{ op: 'list', path: '/' }, { value: 'd' }],
  [{ op: 'list', path: '/d' }, { value: 'f' }],
  [{ op: 'read', path: '/d/f' }, { value: 'kept' }],
];

/** Executes the calls in `cases` one at a time, and asserts that each has its expected result. */
export async function makeInvalidCalls(
  t: Tester<unknown, unknown>,
  execute: (call: FileCall, index: number) => Promise<FileReply | undefined>,
): Promise<void> {
  for (const [i, [call, expected]] of cases.entries()) {
    const reply = await execute(call, i);
    // There is no reply if the server lost its lease, which only a user-added fault can cause. The
    // state of the file system is then unknown, so skip the remaining calls.
    if (reply === undefined) return;
    const isExpected = reply.error === expected.error && reply.value === expected.value;
    t.expect(INVALID_CALLS_CHECK, isExpected, () => ({
      kind: 'wrong result',
      message:
        `the call ${valueText(call)} returned ${valueText(reply)} ` +
        `instead of ${valueText(expected)}`,
    }));
    if (expected.error !== undefined) t.count('invalid calls');
  }
}
