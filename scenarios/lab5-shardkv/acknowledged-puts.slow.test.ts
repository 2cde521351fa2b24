import { describe, expect, test } from 'vitest';
import { groupPorts, groupRules, makeShardGroup, shardGroup } from '../../shardkv/index.ts';
import type { GroupView, ShardView } from '../../shardkv/index.ts';
import { closedGroup } from '../../shardkv/testing/closed-group.ts';
import type { MakeRsm, RsmHost, StateMachine } from '../../raft/index.ts';
import type { Env, Problem } from '../../sim/index.ts';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { runScenario } from '../../tools/testing/run/run-scenario.ts';
import { Acknowledged } from './acknowledged-puts.ts';
import { Ownership } from './ownership.ts';

const KEPT = 'acknowledged writes are not lost';

/**
 * Returns the state of a shard that holds key `a` at the given version, or no keys for version 0.
 */
const shardState = (status: ShardView['status'], num: number, versions: number): ShardView => ({
  status,
  num,
  entries: new Map(versions === 0 ? [] : [['a', { version: versions }]]),
});

/**
 * A fixture that simulates groups with one shard and one key. Tests set the shard's state directly.
 */
class GroupsFixture {
  readonly said: string[] = [];
  readonly ownership: Ownership;
  readonly acknowledged: Acknowledged;
  /** Says whether added operations explain a missing version. */
  isLowered: boolean | undefined = false;
  private readonly machines = new Map<string, StateMachine>();
  private readonly views = new Map<string, GroupView>();

  constructor() {
    const t = {
      checking: <T>(work: () => T): T => work(),
      skipCheck: (_check: string, reason: string): void => void this.said.push(reason),
      expect: (name: string, isTrue: boolean, why: () => Problem): void => {
        if (isTrue || name !== KEPT) return;
        const problem = why();
        this.said.push(typeof problem === 'string' ? problem : problem.message);
      },
      world: { events: 0, kernel: { inspect: <T>(work: () => T): T => work() } } as never,
      reveal: (): void => {},
    };
    this.acknowledged = new Acknowledged(t, 1, () => this.isLowered);
    this.ownership = new Ownership(t, this.acknowledged);
  }

  /**
   * Makes server `id` apply the request at `index`, after which its shard has the state `shard`.
   */
  applies(id: string, index: number, shard: ShardView): this {
    this.machine(id).doOp(shard, index);
    return this;
  }

  /** Changes the view of server `id`. */
  shows(id: string, shard: ShardView): this {
    const { changes = 0, shards: [before] = [] } = this.views.get(id) ?? {};
    const isSame = before?.status === shard.status && before.num === shard.num;
    this.views.set(id, { changes: changes + Number(!isSame), shards: [shard] });
    return this;
  }

  /**
   * Makes server `id` restore a snapshot and then apply the request at `index`, after which its
   * shard has the state `shard`.
   */
  restores(id: string, index: number, shard: ShardView): this {
    this.machine(id).restore('');
    return this.applies(id, index, shard);
  }

  private machine(id: string): StateMachine {
    const known = this.machines.get(id);
    if (known !== undefined) return known;
    const own: StateMachine = {
      doOp: (shard) => this.shows(id, shard as ShardView),
      snapshot: () => '',
      restore: () => {},
    };
    const gid = Number(id[1]);
    const make: MakeRsm = (_env, _host, machine) => {
      this.machines.set(id, machine);
      return undefined as never;
    };
    const judged = this.ownership.judged(gid, make, () => this.views.get(id));
    judged({ id } as Env, {} as RsmHost, own);
    return this.machine(id);
  }
}

describe('acknowledged puts are never lost', () => {
  /** Returns a fixture in which group 1 serves the key and version 2 has been acknowledged. */
  const withAcknowledgedPut = (): GroupsFixture => {
    const groups = new GroupsFixture()
      .applies('g1.s0', 1, shardState('serving', 1, 2))
      .applies('g2.s0', 1, shardState('absent', 0, 0));
    groups.ownership.acknowledge('a', 2);
    groups.ownership.acknowledge('a', 1);
    return groups;
  };

  test('a correct move between groups passes', () => {
    const { said } = withAcknowledgedPut()
      .applies('g1.s0', 2, shardState('frozen', 2, 2))
      .applies('g2.s0', 2, shardState('serving', 2, 2))
      .applies('g1.s0', 3, shardState('absent', 2, 0));

    expect(said).toEqual([]);
  });

  test('a freeze that loses a put is reported', () => {
    const { said } = withAcknowledgedPut().applies('g1.s0', 2, shardState('frozen', 2, 0));

    expect(said).toEqual([
      'no group stores version 2 of key "a", although that put was acknowledged ' +
        '(g1.s0: shard 0 is frozen at configuration 2)',
    ]);
  });

  test('an install that lacks a put is reported, even if the source still has it', () => {
    const { said } = withAcknowledgedPut()
      .applies('g1.s0', 2, shardState('frozen', 2, 2))
      .applies('g2.s0', 2, shardState('serving', 2, 1));

    expect(said).toEqual([
      expect.stringMatching(/version 2 of key "a".*\(g2\.s0: shard 0 is serving/),
    ]);
  });

  test('a repeated install that removes a key is reported at once', () => {
    const { said } = withAcknowledgedPut().applies('g1.s0', 2, shardState('serving', 1, 0));

    expect(said).toEqual([
      expect.stringMatching(/version 2 of key "a".*\(g1\.s0: shard 0 is serving/),
    ]);
  });

  test('a deletion is reported unless another group has the put', () => {
    const { said } = withAcknowledgedPut()
      .applies('g1.s0', 2, shardState('frozen', 2, 2))
      .applies('g2.s0', 2, shardState('frozen', 2, 1))
      .applies('g1.s0', 3, shardState('absent', 2, 2));

    expect(said).toEqual([expect.stringMatching(/\(g1\.s0: shard 0 is absent at configuration 2/)]);
  });

  test('a restored snapshot must contain the put once its server is the most up-to-date', () => {
    const frozen = withAcknowledgedPut().applies('g1.s0', 2, shardState('frozen', 2, 2));

    expect(frozen.restores('g1.s1', 2, shardState('frozen', 2, 0)).said).toEqual([]);
    expect(frozen.restores('g1.s1', 3, shardState('frozen', 2, 0)).said).toEqual([
      expect.stringMatching(/version 2 of key "a".*\(g1\.s1 takes over, and has shard 0 frozen/),
    ]);
  });

  test.each([
    [true, 'an added operation has deleted a key or lowered its version'],
    [undefined, 'the history does not show whether an added operation has deleted a missing key'],
  ])('a key may disappear if an added operation may explain it: %s', (isLowered, reason) => {
    const groups = Object.assign(withAcknowledgedPut(), { isLowered });
    groups.applies('g1.s0', 2, shardState('frozen', 2, 0)).ownership.acknowledge('a', 3);

    expect(groups.said).toEqual([reason]);
  });

  test('a view that lacks a put when it is acknowledged turns the checks off', () => {
    const groups = withAcknowledgedPut();
    groups.ownership.acknowledge('a', 3);

    expect(groups.applies('g1.s0', 2, shardState('frozen', 2, 2)).said).toEqual([
      'the view did not show a put that had been acknowledged',
    ]);
  });

  test('a view that changes between two requests turns the checks off', () => {
    const { said } = withAcknowledgedPut()
      .shows('g1.s0', shardState('frozen', 2, 2))
      .applies('g1.s0', 2, shardState('absent', 2, 0));

    expect(said).toEqual(['the view changed while no request was being applied']);
  });

  test('a server that has restored wrong shards is not mistaken for a late view', () => {
    const { said } = withAcknowledgedPut()
      .restores('g1.s1', 1, shardState('serving', 0, 0))
      .applies('g1.s1', 2, shardState('serving', 0, 0));

    expect(said[0]).toMatch(/^the serving group lacks version 2 of key "a"/);
  });

  test('groups that expose their shards but not the keys are not checked', () => {
    const { said } = withAcknowledgedPut().applies('g1.s0', 2, { status: 'frozen', num: 2 });

    expect(said).toEqual([]);
  });
});

describe('a group without a view', () => {
  const scenario = new Registry(packs).scenario('shardkv/chaos-3');
  const forgetful = shardGroup(
    {
      ...groupRules,
      frozen: (shard, num) => ({ ...groupRules.frozen(shard, num), entries: new Map() }),
    },
    groupPorts,
  );

  test('runs like a group whose view is disabled, and its moves are still counted', async () => {
    const layers = { makeShardGroup: closedGroup(makeShardGroup) };
    const [shown, ...others] = await Promise.all([
      runScenario(scenario, 7),
      runScenario(scenario, 7, { params: { view: false } }),
      runScenario(scenario, 7, { layers }),
    ]);
    const moves = shown.result.activity['shards moved'];

    expect(moves).toBeGreaterThan(20);
    for (const { result } of others) {
      expect(result).toMatchObject({ verdict: 'pass', activity: { 'shards moved': moves } });
    }
  });

  test('is checked by its replies alone', async () => {
    const params = { chaosMs: 2000 };
    const layers = { makeShardGroup: forgetful };
    const [shown, hidden] = await Promise.all([
      runScenario(scenario, 4, { params, layers }),
      runScenario(scenario, 4, {
        params,
        layers: { makeShardGroup: closedGroup(forgetful) },
      }),
    ]);

    expect(shown.result.checkTitle).toBe(KEPT);
    expect(hidden.result.checkTitle).not.toBe(KEPT);
    expect(hidden.result.events).toBeGreaterThan(shown.result.events);
  });
});
