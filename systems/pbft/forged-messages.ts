/**
 * A scenario that plays all replicas but one, and takes that one through the protocol. Before each
 * valid message, it sends versions with one defect each, to which the replica must not react.
 */
import { z } from 'zod';
import { type Tester, Traffic } from '../../framework/authoring/index.ts';
import type { Random } from '../../sim/index.ts';
import type { Signed } from '../parts/signatures.ts';
import { type GroupParams, type PbftObserver, replicasOf } from './cluster.ts';
import { CLIENT, type Defective, Forger, voteOf } from './forgeries.ts';
import type * as messages from './messages.ts';
import type { PbftScenario } from './scenarios.ts';

/** The name of the check that a replica does not react to an invalid message. */
export const FORGERY_CHECK = 'a replica ignores invalid messages';

/** The time that the replica gets to react to a message, in ms. */
const REACTION_MS = 3;

/** Returns a snapshot in which the client's last executed request has the timestamp `t`. */
function snapshotAfter(t: number): string {
  return JSON.stringify({ texts: {}, replies: { [CLIENT]: { t, result: `before ${t}` } } });
}

/** The timestamp in a snapshot of a state that no replica has. */
const INVENTED_T = 50;
const INVENTED = snapshotAfter(INVENTED_T);
/** The timestamps in the snapshots of two consecutive checkpoints, which both have valid proofs. */
const OLDER_T = 60;
const NEWER_T = 70;

type Outgoing = readonly [type: string, message: unknown];

/** A message that the replica must send only once it has received a valid one. */
interface Reaction {
  readonly type: string;
  /** Selects messages of that type by their signed content. */
  matches(content: never): boolean;
}

/**
 * Returns the reply that shows that the replica has installed `snapshotAfter(t)`. It is recognised
 * by its result, because a replica with a later state may also answer the request `t`.
 */
function replyFromSnapshot(t: number): Reaction {
  return { type: 'reply', matches: ({ result }: messages.Reply) => result === `before ${t}` };
}

class Examiner {
  private readonly t: Tester<GroupParams, unknown>;
  private readonly observer: PbftObserver;
  private readonly target: string;
  private readonly random: Random;
  private readonly forger: Forger;
  private readonly sent: Traffic;
  private readonly first: Signed<messages.Request>;
  /** A quorum of the other replicas. */
  private readonly quorum: readonly string[];

  constructor(t: Tester<GroupParams, unknown>, observer: PbftObserver, target: string) {
    this.t = t;
    this.observer = observer;
    this.target = target;
    this.random = t.world.streams.stream('forgeries');
    this.forger = new Forger(observer, this.random, target);
    this.sent = new Traffic(t, { from: target });
    this.first = this.forger.request(1);
    this.quorum = this.forger.others.slice(0, 2 * t.params.f + 1);
  }

  /** Takes the first request through the three phases (§4.2). */
  async examinePhases(): Promise<void> {
    const { forger, first } = this;
    const { f, checkpointEvery } = this.t.params;
    const proposal = forger.proposal(0, 1, first);
    const vote = voteOf(proposal);
    const anyVote = (type: string): Reaction => ({ type, matches: () => true });
    await this.examine(
      'pre-prepare',
      anyVote('prepare'),
      [proposal],
      [
        ...forger.badProposals(proposal),
        ['is for a view that has not started', forger.proposal(3 * f + 1, 2, first)],
        ['is above the high water mark', forger.proposal(0, 2 * checkpointEvery + 1, first)],
      ],
    );
    const rival = forger.proposal(0, 1, forger.request(2));
    const secondVote = {
      type: 'prepare',
      matches: ({ digest }: messages.Vote) => digest !== vote.digest,
    };
    await this.examine('pre-prepare', secondVote, [], [['reuses a sequence number', rival]]);
    for (const [type, reaction, signers] of [
      ['prepare', 'commit', forger.backupsOf(0).slice(0, 2 * f - 1)],
      ['commit', 'reply', forger.others.slice(0, 2 * f)],
    ] as const) {
      // With the replica's own vote, `signers` are exactly enough.
      const votes = signers.map((by) => forger.sign(by, type, vote));
      const counted = votes.slice(1);
      const defective = forger.badVotes(type, vote, signers[0]!, counted);
      await this.examine(type, anyVote(reaction), votes, defective, {
        before: counted.map((one) => [type, one]),
      });
    }
  }

  /** Offers false checkpoints and snapshots (§4.3). */
  async examineCheckpoints(): Promise<void> {
    const { forger, quorum } = this;
    const { checkpointEvery: n, hash, f } = this.observer.group;
    const checkpoint = { n, digest: 'almost stable' };
    const beyond = forger.proposal(0, 2 * n + 1, forger.request(3));
    const counted = quorum.slice(1).map((by) => forger.sign(by, 'checkpoint', checkpoint));
    const movedWindow = { type: 'prepare', matches: (vote: messages.Vote) => vote.n > 2 * n };
    await this.examine(
      'checkpoint',
      movedWindow,
      [],
      forger.badVotes('checkpoint', checkpoint, quorum[0]!, counted),
      {
        before: counted.map((one) => ['checkpoint', one]),
        after: [['pre-prepare', beyond]],
      },
    );
    // Only f signatures are valid, because f + 1 would show that a correct replica has this state.
    const invented = { n, digest: hash.of(INVENTED) };
    const proofs = forger.badQuorums('checkpoint', invented, quorum, f + 1);
    await this.examineCopies(
      proofs.map(([defect, stable]) => [defect, { stable, copy: INVENTED }]),
    );
  }

  /**
   * Offers a false snapshot with a valid proof. The replica may adopt the proof, so this must come
   * after all examinations that use low sequence numbers.
   */
  async examineSnapshot(): Promise<void> {
    const checkpoint = { n: this.t.params.checkpointEvery, digest: 'genuine' };
    const stable = this.quorum.map((by) => this.forger.sign(by, 'checkpoint', checkpoint));
    await this.examineCopies([['does not match its proof', { stable, copy: INVENTED }]]);
  }

  /** Transfers a state to the replica, and then replays the transfer of an earlier state. */
  async examineReplay(): Promise<void> {
    const { forger, quorum } = this;
    const { checkpointEvery, hash } = this.observer.group;
    const copyOf = (n: number, t: number): messages.Copy => {
      const copy = snapshotAfter(t);
      const checkpoint = { n, digest: hash.of(copy) };
      return { stable: quorum.map((by) => forger.sign(by, 'checkpoint', checkpoint)), copy };
    };
    this.observer.hasInventedCheckpoint = true;
    const older = copyOf(2 * checkpointEvery, OLDER_T);
    const newer = copyOf(3 * checkpointEvery, NEWER_T);
    await this.examine('copy', replyFromSnapshot(NEWER_T), [newer], [], {
      after: [['request', forger.request(NEWER_T)]],
    });
    // A replica that has not installed the newer state may install the older one.
    if (!this.hasSent(replyFromSnapshot(NEWER_T))) return;
    await this.examine(
      'copy',
      replyFromSnapshot(OLDER_T),
      [],
      [['is older than its own state', older]],
      {
        before: [['copy', newer]],
        after: [['request', forger.request(OLDER_T)]],
      },
    );
  }

  private examineCopies(copies: readonly Defective<messages.Copy>[]): Promise<void> {
    const installed = { type: 'reply', matches: ({ t }: messages.Reply) => t === INVENTED_T };
    const after: Outgoing[] = [['request', this.forger.request(INVENTED_T)]];
    return this.examine('copy', installed, [], copies, { after });
  }

  /** Starts a view in which the replica is a backup (§4.4). */
  async examineNewView(view: number): Promise<void> {
    const { forger, first, quorum } = this;
    const [older, newer, invented] = [4, 5, 6].map((t) => forger.request(t));
    const [last, a, b, ...rest] = quorum as [string, string, string, ...string[]];
    // Two requests have prepared with number 3. The one from the higher view must be kept.
    const counted = [
      forger.viewChange(a, view, [forger.proof(forger.proposal(0, 3, older!))]),
      forger.viewChange(b, view, [
        forger.proof(forger.proposal(0, 1, first)),
        forger.proof(forger.proposal(this.backupView(1), 3, newer!)),
      ]),
      ...rest.map((by) => forger.viewChange(by, view)),
    ];
    const all = [...counted, forger.viewChange(last, view)];
    const requests = [first, null, newer!];
    const valid = forger.newView(view, all, requests);
    const claim = forger.proposal(this.backupView(this.backupView(1) + 1), 3, invented!);
    const senders: Defective<Signed<messages.ViewChange>>[] = [
      ...forger.badSenders(last, view, a),
      ['is for an earlier view', forger.viewChange(last, view - 1)],
    ];
    const followsClaim = ({ content }: Signed<messages.ViewChange>) =>
      content.stable.length > 0
        ? []
        : [first, null, content.prepared[0]!.prePrepare.content.request];
    const unsigned = valid.content.prePrepares.map((one) => ({ ...one, signature: -1 }));
    const entered = { type: 'prepare', matches: (vote: messages.Vote) => vote.view === view };
    const next = forger.proposal(view, this.t.params.checkpointEvery + 1, forger.request(7));
    const defective: Defective<Signed<messages.NewView>>[] = [
      ['has an invalid signature', { ...valid, signature: -1 }],
      ['is signed by a backup', forger.sign(forger.backupsOf(view)[0]!, 'new-view', valid.content)],
      ['has one view change too few', forger.newView(view, counted, requests)],
      ['keeps the request from the lower view', forger.newView(view, all, [first, null, older!])],
      ['replaces a prepared request', forger.newView(view, all, [null, null, newer!])],
      ['omits the last prepared request', forger.newView(view, all, [first, null])],
      ['has no pre-prepares', forger.newView(view, all, [])],
      [
        'has pre-prepares with invalid signatures',
        forger.sign(valid.by, 'new-view', { ...valid.content, prePrepares: unsigned }),
      ],
      ...senders.map(
        ([defect, one]) =>
          [
            `contains a view change that ${defect}`,
            forger.newView(view, [...counted, one], requests),
          ] as const,
      ),
      ...forger
        .badProofs(last, view, claim)
        .map(
          ([defect, one]) =>
            [
              `contains a view change that ${defect}`,
              forger.newView(view, [...counted, one], followsClaim(one)),
            ] as const,
        ),
    ];
    await this.examine('new-view', entered, [valid], defective, { after: [['pre-prepare', next]] });
  }

  /** Makes the replica leave `view`, and then tempts it to vote there (§4.4, §4.5.2). */
  async examineLeaving(view: number, next: number): Promise<void> {
    const { forger } = this;
    const { f, checkpointEvery } = this.t.params;
    const valid = forger.others.slice(0, f + 1).map((by) => forger.viewChange(by, next));
    const counted = valid.slice(1);
    const left = { type: 'view-change', matches: (own: messages.ViewChange) => own.view > view };
    await this.examine(
      'view-change',
      left,
      valid,
      forger.badSenders(valid[0]!.by, next, counted[0]!.by),
      {
        before: counted.map((one) => ['view-change', one]),
      },
    );
    if (!this.hasSent(left)) return;
    const late = forger.proposal(view, checkpointEvery + 2, forger.request(8));
    const voted = { type: 'prepare', matches: ({ n }: messages.Vote) => n === late.content.n };
    await this.examine('pre-prepare', voted, [], [['is for a view that it has left', late]]);
  }

  /** Asks the replica to start a view as its primary (§4.4). */
  async examineLeading(view: number): Promise<void> {
    const { forger } = this;
    const prepared = [forger.proof(forger.proposal(0, 1, this.first))];
    const senders = forger.others.slice(0, 2 * this.t.params.f);
    const valid = senders.map((by) => forger.viewChange(by, view, prepared));
    const [last, ...counted] = valid;
    const before = counted.map((one): Outgoing => ['view-change', one]);
    const started = { type: 'new-view', matches: () => true };
    await this.examine(
      'view-change',
      started,
      [],
      forger.badSenders(last!.by, view, counted[0]!.by),
      { before },
    );
    // A primary may use a view change and ignore its false proof, so only the result is checked.
    const claim = forger.proposal(
      this.backupView(view - 2),
      2 * this.t.params.checkpointEvery,
      forger.request(9),
    );
    const misled = {
      type: 'new-view',
      matches: ({ prePrepares }: messages.NewView) =>
        prePrepares[0]?.content.n !== 1 || prePrepares.at(-1)!.content.n === claim.content.n,
    };
    await this.examine('view-change', misled, [], forger.badProofs(last!.by, view, claim), {
      before,
    });
    await this.examine('view-change', started, valid, []);
  }

  /** Returns the first view from `view` on in which the replica is a backup. */
  backupView(view: number): number {
    return this.forger.primaryOf(view) === this.target ? view + 1 : view;
  }

  /**
   * Sends the defective messages in a random order, and asserts that none causes the reaction. Then
   * sends the valid messages. The replica sometimes restarts first, and must remember its promises.
   * @param context valid messages to send before and after each message under test
   */
  private async examine(
    type: string,
    reaction: Reaction,
    valid: readonly unknown[],
    defective: readonly Defective<unknown>[],
    { before = [], after = [] }: { before?: readonly Outgoing[]; after?: readonly Outgoing[] } = {},
  ): Promise<void> {
    const { t, target, random } = this;
    if (random.chance(1, 3)) {
      t.restart(target);
      await t.sleep(REACTION_MS);
    }
    for (const [defect, message] of random.shuffle(defective)) {
      await this.send([...before, [type, message], ...after]);
      t.count('invalid messages');
      t.expect(FORGERY_CHECK, !this.hasSent(reaction), () => {
        return `${target} sent a ${reaction.type} because of a ${type} message that ${defect}`;
      });
    }
    if (valid.length === 0) return;
    await this.send([...valid.map((message): Outgoing => [type, message]), ...after]);
    if (this.hasSent(reaction)) t.count('reactions to valid messages');
  }

  /** Sends each message from the replica that it names as its signer, or else from any replica. */
  private async send(outgoing: readonly Outgoing[]): Promise<void> {
    const { t, observer, forger, target } = this;
    for (const [type, message] of outgoing) {
      const from = forger.others.find((id) => id === (message as Partial<Signed<unknown>>).by);
      const env = observer.liarEnvs.get(from ?? forger.others[0]!)!;
      await t.enter(env.id, () => env.send(target, type, message));
      await t.sleep(REACTION_MS);
    }
  }

  private hasSent(reaction: Reaction): boolean {
    return this.sent.messages({ type: reaction.type }).some(({ value }) => {
      const { by, content } = value as Signed<never>;
      return by === this.target && reaction.matches(content);
    });
  }
}

export const forgedMessages: PbftScenario = {
  name: 'pbft/forged-messages',
  allow: ['no-result'],
  description:
    'one replica gets each kind of message with one defect after another, and must ignore them all',
  params: {
    checkpointEvery: z
      .int()
      .min(4)
      .max(1000)
      .default(5)
      .describe('number of requests between two checkpoints'),
  },
  // Keep the replica's timer from expiring, so that only messages can make it leave a view.
  defaults: { timeoutMs: 10_000 },
  // The invariants assume that at most f replicas are Byzantine.
  invariants: [],
  atLeast: { operations: 0, 'invalid messages': 50, 'reactions to valid messages': 3 },
  plan(_, { f }, turn = 0) {
    const replicas = replicasOf(f);
    const target = replicas[1 + (turn % (replicas.length - 1))];
    const others = replicas.filter((id) => id !== target);
    const clients = others.map((id) => ({ id, settings: {}, intents: [{ op: 'silent' }] }));
    return { profile: 'steady', clients };
  },
  async run(t, { observer }) {
    const { replicas } = observer.group;
    const correct = replicas.filter((id) => !observer.faulty.has(id));
    // Shrinking can remove a silent replica from the plan, which leaves nothing to examine.
    if (correct.length !== 1 || correct[0] === replicas[0]) return;
    t.addNode(CLIENT, (env) => env.receive({ reply: () => {} }));
    await t.sleep(REACTION_MS);
    const examiner = new Examiner(t, observer, correct[0]!);
    const view = examiner.backupView(replicas.length + 1);
    await examiner.examinePhases();
    await examiner.examineCheckpoints();
    await examiner.examineNewView(view);
    await examiner.examineLeaving(view, examiner.backupView(view + 1));
    await examiner.examineLeading(3 * replicas.length + replicas.indexOf(correct[0]!));
    await examiner.examineSnapshot();
    await examiner.examineReplay();
  },
};
