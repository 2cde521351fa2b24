/** Tests a replicated state machine against the worst Raft that the contract of lab 3 allows. */
import { defineScenario, type Scenario } from '../../../framework/definitions/define/scenario.ts';
import type { Tester } from '../../../framework/definitions/define/tester.ts';
import { expectBoundedGrowth } from '../../../framework/authoring/workload/growth.ts';
import { makeRsm, type Rsm, type RsmLayers } from '../../../raft/index.ts';
import type { Env, Random } from '../../../sim/index.ts';
import { serverIds } from '../../lab3-raft/server-ids.ts';
import { plannedPersister } from '../../lab3-raft/persister.ts';
import { StateMachineJudge } from '../state-machine-judge.ts';
import { ScriptedRaft } from './scripted-raft.ts';
import { RETURN_MS, SubmitObserver, type Call } from './submit-observer.ts';

type Server = ScriptedRaft['servers'][number];

const IDS = serverIds(3);
const STEPS = 400;
/** The number of times that a server gives one log index to two requests. */
const REUSES = 6;
/** The number of requests that a deposed leader misses, which is enough for a snapshot. */
const MISSED_REQUESTS = 10;
/** How long a leader is a follower before it can be elected again, in ms. */
const ELECTION_MS = 500;
/** Time for the RSM to handle what Raft has delivered, in ms. It may poll or batch. */
const SETTLE_MS = 10_000;
const POLL_MS = 100;

class Driver {
  private readonly t: Tester<unknown, RsmLayers>;
  private readonly random: Random;
  private readonly raft: ScriptedRaft;
  private readonly observer: SubmitObserver;
  private readonly judge: StateMachineJudge;
  private readonly hosts = new Map<string, { readonly env: Env; readonly rsm: Rsm }>();
  private requests = 0;

  constructor(t: Tester<unknown, RsmLayers>, maxRaftState: number) {
    this.t = t;
    this.random = t.world.streams.stream('steps');
    this.raft = new ScriptedRaft(t, IDS);
    this.observer = new SubmitObserver(t, this.raft);
    this.judge = new StateMachineJudge(t, { isRoutine: false });
    t.addNodes(IDS, (env) => {
      const { makeRaft } = this.raft;
      const peers = IDS.map((id) => env.peer(id));
      const persister = plannedPersister(t, env);
      const host = { peers, me: IDS.indexOf(env.id), persister, maxRaftState, makeRaft };
      const rsm = this.judge.judged(t.layers(env).makeRsm)(
        env,
        host,
        this.observer.machine(env.id),
      );
      this.hosts.set(env.id, { env, rsm });
      env.serve(rsm.handlers);
    });
  }

  async run(): Promise<void> {
    const { t } = this;
    await t.sleep(1);
    await this.elect();
    await expectBoundedGrowth(t, 'a finished request leaves no task or timer running', {
      size: 'the number of finished requests',
      sizes: [2, 40],
      costs: { events: { name: 'the number of events in an idle second', maxSlope: 0.2 } },
      measure: async (requests) => {
        while (this.requests < requests) await this.commitOne();
        // A timeout that fires once after its request has returned is harmless.
        await t.sleep(SETTLE_MS);
        const { events } = t.world;
        await t.sleep(1000);
        return { events: t.world.events - events };
      },
    });
    for (let step = 0; step < STEPS; step++) {
      await this.step();
      await this.wait(this.random.pick([0, 0, 1, 20]));
    }
    for (let i = 0; i < REUSES; i++) await this.reuseIndex();
    await this.overtake();
    await this.elect();
    await this.commitOne();
  }

  /**
   * Lets a server start requests at the same indices in two terms, perhaps each time after a
   * restart. Another server then commits those of the first term. Random steps rarely do all this.
   */
  private async reuseIndex(): Promise<void> {
    const { random, raft } = this;
    await this.elect();
    await this.commitOne();
    const [server, witness, rival] = random.shuffle([...raft.servers]) as [Server, Server, Server];
    const [restarts, lost, reused] = [
      random.chance(2, 3),
      random.between(1, 2),
      random.between(1, 2),
    ];
    const lead = async (leader: Server, requests: number): Promise<void> => {
      await this.elect(leader);
      for (let i = 0; i < requests; i++) await this.submit(leader);
      await this.wait(20);
    };
    // The rival's entries replace these, which shortens the server's log to its earlier length.
    await lead(server, lost);
    if (restarts) await this.restart(server);
    await lead(server, reused);
    await raft.update(witness);
    await lead(rival, lost);
    await raft.update(server);
    if (restarts) await this.restart(server);
    await lead(server, reused);
    await lead(witness, 1);
    raft.commit(witness.log.length);
    await raft.update(server);
  }

  /**
   * Lets a successor commit a leader's pending request and many more. The old leader learns the new
   * term and that outcome in one step, which is a snapshot if the successor has taken one.
   */
  private async overtake(): Promise<void> {
    const { raft } = this;
    await this.elect();
    await this.commitOne();
    const old = raft.leader!;
    const next = raft.servers.find((server) => server !== old)!;
    await this.submit(old);
    await this.wait(20);
    await raft.update(next);
    await raft.elect(next);
    for (let i = 0; i < MISSED_REQUESTS; i++) {
      await this.submit(next);
      await this.wait(20);
      raft.commit(next.log.length);
      await raft.update(next);
    }
    await raft.update(old);
  }

  private async step(): Promise<void> {
    const { random, raft } = this;
    const server = random.pick(raft.servers);
    const leading = raft.servers.filter(({ isLeader }) => isLeader);
    const anyIndex = (): number =>
      random.between(raft.committed.length, raft.leader?.log.length ?? raft.committed.length);
    const draw = random.below(20);
    if (draw < 7) await this.submit(draw > 0 && leading.length > 0 ? random.pick(leading) : server);
    else if (draw < 10) raft.commit(anyIndex());
    else if (draw < 15) await raft.update(draw < 12 ? (raft.leader ?? server) : server, anyIndex());
    else if (draw < 18) await this.elect();
    else if (draw < 19) {
      await raft.depose(server);
      await this.wait(random.pick([0, RETURN_MS + 1]));
    } else await this.restart(server);
  }

  private async restart({ id }: Server): Promise<void> {
    const { pending } = this.observer;
    for (const call of pending) if (call.node === id) pending.delete(call);
    this.t.restart(id);
    await this.t.sleep(1);
  }

  /** Elects the given server, or else a random one that can win. */
  private async elect(chosen?: Server): Promise<void> {
    const { raft } = this;
    const server = chosen ?? this.random.pick(raft.servers.filter((one) => raft.isElectable(one)));
    if (server.isLeader) await raft.depose(server);
    await this.wait(ELECTION_MS);
    await raft.elect(server);
    this.t.count('leaders');
  }

  private submit({ id: node, isLeader, term, log }: Server): Promise<void> {
    const { t, observer } = this;
    const number = ++this.requests;
    const request = this.random.chance(1, 2) ? { number } : {};
    return t.enter(node, () => {
      const { env, rsm } = this.hosts.get(node)!;
      const [event, logLength] = [t.world.events, log.length];
      const call: Call = { node, request, event, wasLeader: isLeader, term, logLength };
      observer.pending.add(call);
      const result = t.record(env, { op: 'submit', ...request }, () => rsm.submit({ ...request }));
      env.spawn('caller', async () => observer.returned(call, await result));
    });
  }

  /** Commits a request, and waits until all calls have returned and all servers have caught up. */
  private async commitOne(): Promise<void> {
    const { t, raft, observer, judge } = this;
    const leader = raft.leader!;
    await this.submit(leader);
    for (let waitedMs = 0; waitedMs < SETTLE_MS; waitedMs += POLL_MS) {
      raft.commit(leader.log.length);
      for (const server of raft.servers) await raft.update(server);
      await this.wait(POLL_MS);
      if (observer.pending.size === 0 && IDS.every((id) => judge.hasAll(id))) return;
    }
    const { mayWaitForIndex = false } = t.declaredLayers().makeRsm;
    // A leader may have a call from an earlier term, whose index its log has not reached again.
    const isDue = ({ node, term, logLength }: Call): boolean =>
      !mayWaitForIndex ||
      (node === leader.id && (term === leader.term || logLength < leader.log.length));
    const call = [...observer.pending].find(isDue);
    t.expectInTime('a request is applied within 10 s', call === undefined, () => ({
      kind: 'submit is pending although Raft has delivered its whole log',
      subject: { node: call!.node, event: call!.event },
      message: `submit on ${call!.node} did not return, although Raft had delivered its whole log`,
    }));
    const behind = IDS.find((id) => !judge.hasAll(id));
    t.expectInTime('every server executes each request once', behind === undefined, () => ({
      kind: 'a committed request is not executed',
      subject: { node: behind! },
      message: `${behind} did not execute all the requests that Raft had delivered to it`,
    }));
  }

  private async wait(ms: number): Promise<void> {
    const { mayWaitForIndex = false } = this.t.declaredLayers().makeRsm;
    this.observer.expectFollowersReturn(mayWaitForIndex);
    if (ms > 0) await this.t.sleep(ms);
    this.observer.expectFollowersReturn(mayWaitForIndex);
  }
}

function anyRaft(name: string, description: string, maxRaftState: number): Scenario {
  return defineScenario({
    name,
    description,
    layers: { makeRsm },
    allow: ['unchecked-history'],
    atLeast: {
      leaders: 20,
      requests: 45,
      uncertain: 10,
      ...(maxRaftState > 0 && { 'snapshots installed': 1 }),
    },
    setup: (t) => new Driver(t, maxRaftState),
    run: (_t, driver) => driver.run(),
  });
}

export const rsmAnyRaft: Scenario = anyRaft(
  'rsm/any-raft',
  'a scripted Raft commits, overwrites and delivers entries in any order that Raft allows',
  -1,
);

export const rsmAnySnapshot: Scenario = anyRaft(
  'rsm/any-snapshot',
  'like rsm/any-raft, but the scripted Raft also delivers snapshots',
  150,
);
