import { describe, expect, test } from 'vitest';
import { runScenario } from '../../tools/testing/index.ts';
import type { Change } from '../source-changes.ts';
import { registry } from '../testing/caught.ts';
import { loadChanged } from '../testing/node-changed-example.ts';

/** Source edits after which a request ends only when an entry is applied at its index. */
const WAITS_FOR_INDEX: readonly Change[] = [
  ["env.spawn('watcher', () => this.watcher());", ''],
  ['const RPC_TIMEOUT_MS = 1000;', 'const RPC_TIMEOUT_MS = 3_600_000;'],
  [
    '= (env, host, machine) => new AsyncRsm(env, host, machine);',
    '= Object.assign((...args) => new AsyncRsm(...args), { mayWaitForIndex: true });',
  ],
];

/** The paper's timeouts, with which a deposed leader's successor is often deposed too. */
const PAPER_TIMEOUTS = { electionMs: '150..300', heartbeatMs: 50 };

/** Returns the verdict of a run, or the check that has failed. */
async function resultOf(name: string, changes: readonly Change[]): Promise<string> {
  const implementation = await loadChanged('examples/kvraft-async.ts', changes);
  const scenario = registry.scenario(name);
  const params = 'electionMs' in scenario.params.shape ? PAPER_TIMEOUTS : {};
  const { result } = await runScenario(scenario, 1, { implementation, params });
  return result.checkTitle ?? result.verdict;
}

describe('a server that may wait for the index of its request', () => {
  test.each(['rsm/deposed-under-way', 'rsm/any-raft', 'kvraft/each-rpc'])(
    'passes %s',
    async (name) => expect(await resultOf(name, WAITS_FOR_INDEX)).toBe('pass'),
  );

  test('fails if a request of a leader never reaches Raft', async () => {
    const submit = 'async submit(request: unknown): Promise<SubmitResult> {';
    const hang = 'while (this.stuck && this.raft.getState().isLeader) await this.env.sleep(50);';
    const changes: Change[] = [
      WAITS_FOR_INDEX.at(-1)!,
      [submit, submit + hang],
      ["if (typeof end === 'string') {", "if (typeof end === 'string') { this.stuck = true;"],
    ];

    expect(await resultOf('rsm/any-raft', changes)).toBe('a request is applied within 10 s');
  });

  test('fails if it still waits after another entry has taken that index', async () => {
    const neverGone: Change = ["index === index ? 'gone'", "index < 0 ? 'gone'"];

    expect(await resultOf('rsm/index-again', [...WAITS_FOR_INDEX, neverGone])).toBe(
      'a deposed leader returns from its pending requests',
    );
  });
});
