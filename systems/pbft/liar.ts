/**
 * Byzantine replicas, called liars in this file. A liar runs the implementation under test, but its
 * outgoing messages are dropped, rewritten or forged. It may send different messages to different
 * nodes, but can create valid signatures only in its own name.
 */
import type { Env, MessageHandler } from '../../sim/index.ts';
import type { Sign, Signed } from '../parts/signatures.ts';
import type { Group } from './contract.ts';
import type * as messages from './messages.ts';
import { Proofs } from './proofs.ts';
import { pbftRules } from './rules.ts';

/**
 * The kinds of Byzantine behaviour. A replica can send nothing, send nothing to half of the
 * replicas, send conflicting proposals and votes ('two-faced'), send outdated or forged proofs
 * ('stale'), or send wrong results to clients.
 */
export const LIES = ['silent', 'silent to some', 'two-faced', 'stale', 'wrong replies'] as const;
export type Lie = (typeof LIES)[number];

type Outgoing = readonly [type: string, message: unknown];
type Proposal = Signed<messages.PrePrepare>;

/** Wraps `env` so that the replica that uses it shows the Byzantine behaviours in `lies`. */
export function lying(env: Env, lies: readonly Lie[], group: Group, sign: Sign): Env {
  const liar = new Liar(env, group, sign);
  const ignored = env.random.shuffle(group.replicas).slice(0, group.replicas.length / 2);
  const does = (lie: Lie): boolean => lies.includes(lie);
  const sendAll = (to: string, outgoing: readonly Outgoing[]): void => {
    if (does('silent') || (does('silent to some') && ignored.includes(to))) return;
    for (const [type, message] of outgoing) env.send(to, type, message);
  };
  const replaced = (type: string, message: unknown): readonly Outgoing[] | undefined => {
    if (type === 'reply') return does('wrong replies') ? liar.reply(message) : undefined;
    if (type === 'pre-prepare') return does('two-faced') ? liar.prePrepare(message) : undefined;
    return does('stale') ? liar.stale(type, message) : undefined;
  };
  const receive: Env['receive'] = (handlers) => {
    const take = (type: string, handle: MessageHandler): MessageHandler => {
      return (message, from) => {
        if (does('two-faced')) sendAll(from, liar.agree(type, message, from));
        if (does('stale') && type === 'status') sendAll(from, liar.copies());
        return handle(message, from);
      };
    };
    const types = Object.entries(handlers);
    env.receive(Object.fromEntries(types.map(([type, handle]) => [type, take(type, handle)])));
  };
  env.show({ phase: 'liar', lies: lies.join(', ') });
  return Object.assign(Object.create(env) as Env, {
    receive,
    send: (to: string, type: string, message: unknown) =>
      sendAll(to, replaced(type, message) ?? [[type, message]]),
    // Discard the state that the wrapped replica publishes for the viewer, so that the viewer keeps
    // showing the replica as Byzantine.
    show: () => {},
  });
}

class Liar {
  private readonly env: Env;
  private readonly group: Group;
  private readonly sign: Sign;
  private readonly proofs: Proofs;
  private readonly requests: Signed<messages.Request>[] = [];
  /** The pre-prepares that this Byzantine replica has received. */
  private readonly received: Proposal[] = [];
  /**
   * The conflicting pre-prepare that this replica has made up for each view and sequence number.
   */
  private readonly proposals = new Map<string, Proposal>();
  private readonly viewChanges: Signed<messages.ViewChange>[] = [];
  /**
   * The falsified messages that this replica sends to start a view as its primary, by view. They
   * are cached so that all backups receive the same ones.
   */
  private readonly newViews = new Map<number, readonly Outgoing[]>();
  private readonly agreed = new Set<string>();
  private checkpoint: messages.Checkpoint = { n: 0, digest: '' };

  constructor(env: Env, group: Group, sign: Sign) {
    this.env = env;
    this.group = group;
    this.sign = sign;
    this.proofs = new Proofs(group, pbftRules);
  }

  /**
   * Returns copies of a message that try to pass for a quorum: two with this replica's valid
   * signature, and one with a forged signature for each replica in `others`.
   */
  private inNamesOf<T>(others: readonly string[], type: string, content: T): Signed<T>[] {
    const own = this.sign(type, content);
    return [own, this.sign(type, content), ...others.map((by) => ({ ...own, by }))];
  }

  private inAllNames<T>(type: string, content: T): Signed<T>[] {
    return this.inNamesOf(this.group.replicas, type, content);
  }

  /**
   * Returns three copies of a message: two with this replica's valid signature, and one that claims
   * to come from a random replica.
   */
  private duplicated(type: string, content: unknown): Outgoing[] {
    const other = this.env.random.pick(this.group.replicas);
    return this.inNamesOf([other], type, content).map((one) => [type, one]);
  }

  // --- conflicting proposals and votes ----------------------------------------------------------

  /**
   * Makes up a second pre-prepare with the same sequence number as `message`. Randomly returns the
   * original, the conflicting one, or both, to be sent to one receiver.
   */
  prePrepare(message: unknown): readonly Outgoing[] {
    const honest = message as Proposal;
    const { view, n, digest } = honest.content;
    const key = `${view} ${n}`;
    const other =
      this.proposals.get(key) ?? this.sign('pre-prepare', this.propose(view, n, digest));
    this.proposals.set(key, other);
    const outgoing = this.env.random.pick([[honest], [other], [honest, other], [other, honest]]);
    return outgoing.map((one) => ['pre-prepare', one]);
  }

  /** Returns a pre-prepare for an old, forged or null request, sometimes with the wrong digest. */
  private propose(view: number, n: number, other?: string): messages.PrePrepare {
    const { random } = this.env;
    const before = this.received.find(({ content }) => content.n === n)?.content.request ?? null;
    const known = random.pick([before, ...this.requests.slice(-10)]);
    const invented = known && { ...known, content: { ...known.content, text: 'invented ' } };
    const request = random.pick([known, known, invented]);
    const right = this.group.hash.of(request);
    return { view, n, digest: random.pick([right, right, other ?? right]), request };
  }

  /**
   * Returns the extra messages that this Byzantine replica sends back to the sender of `message`.
   * It echoes the sender's vote, so that every replica sees support for whichever request it has
   * accepted. After a commit, it sometimes sends pre-prepares, even if it is not the primary.
   */
  agree(type: string, message: unknown, from: string): readonly Outgoing[] {
    const { random } = this.env;
    if (type === 'request') return this.invent(message as Signed<messages.Request>);
    if (type === 'pre-prepare') this.received.push(message as Proposal);
    if (!['pre-prepare', 'prepare', 'commit', 'checkpoint'].includes(type)) return [];
    const { request: _, ...content } = (message as Proposal).content;
    const key = `${type} ${from} ${JSON.stringify(content)}`;
    if (this.agreed.has(key)) return [];
    this.agreed.add(key);
    if (type === 'checkpoint') return this.duplicated(type, content);
    if (type !== 'commit') {
      return [...this.duplicated('prepare', content), ...this.duplicated('commit', content)];
    }
    if (!random.chance(1, 4)) return [];
    const next = this.inAllNames(
      'pre-prepare',
      this.propose(content.view, content.n + random.below(2)),
    );
    return [random.pick([...this.received, ...next]), ...next].map((one) => ['pre-prepare', one]);
  }

  /**
   * Remembers a client's request, and sometimes sends a forged one to a random replica. A replica
   * that trusts the forged request waits forever for it to execute.
   */
  private invent(request: Signed<messages.Request>): readonly Outgoing[] {
    const { env, group } = this;
    this.requests.push(request);
    const content = { ...request.content, t: request.content.t + 1, text: 'invented ' };
    if (env.random.chance(1, 4)) {
      env.send(env.random.pick(group.replicas), 'request', { ...request, content });
    }
    return [];
  }

  // --- wrong results for clients ----------------------------------------------------------------

  reply(message: unknown): readonly Outgoing[] {
    const { content } = message as Signed<messages.Reply>;
    return this.duplicated('reply', { ...content, result: `${content.result}invented ` });
  }

  // --- outdated and forged proofs ---------------------------------------------------------------

  /**
   * Returns falsified messages to send instead of a checkpoint, state transfer, view-change or
   * new-view message. Returns undefined for other message types.
   */
  stale(type: string, message: unknown): readonly Outgoing[] | undefined {
    if (type === 'checkpoint') {
      this.checkpoint = (message as Signed<messages.Checkpoint>).content;
      const digest = this.group.hash.of('invented');
      const forged = this.inAllNames(type, this.checkpoint).filter(({ by }) => by !== this.env.id);
      return [...forged, this.sign(type, { ...this.checkpoint, digest })].map((one) => [type, one]);
    }
    if (type === 'copy') return this.copies(message as messages.Copy);
    if (type === 'view-change') {
      const outgoing = this.viewChange((message as Signed<messages.ViewChange>).content);
      return [[type, this.sign(type, outgoing)]];
    }
    if (type !== 'new-view' || message === undefined) return undefined;
    const { content } = message as Signed<messages.NewView>;
    const outgoing = this.newViews.get(content.view) ?? this.newView(content);
    this.newViews.set(content.view, outgoing);
    return outgoing;
  }

  /**
   * Returns state transfer messages with an invented snapshot. Each has a forged checkpoint proof,
   * or the proof of a different state.
   */
  copies(honest?: messages.Copy): readonly Outgoing[] {
    const copy = JSON.stringify({ texts: { k0: 'invented ' }, replies: {} });
    const digest = this.group.hash.of(copy);
    const n = this.checkpoint.n + this.group.checkpointEvery;
    const invented = this.inAllNames('checkpoint', { n, digest });
    const stable = honest?.stable ?? [];
    const own = this.sign('checkpoint', { n: stable[0]?.content.n ?? n, digest });
    return [invented, stable, [own, ...stable.filter(({ by }) => by !== this.env.id)]].map(
      (proof) => ['copy', { stable: proof, copy }],
    );
  }

  /**
   * Returns a pre-prepare that assigns sequence number `n` to the null request (a no-op), in order
   * to displace the real request with that number.
   */
  private nullProposal(view: number, n: number): Proposal {
    return this.sign('pre-prepare', { view, n, digest: this.group.hash.of(null), request: null });
  }

  /**
   * Returns a falsified view-change message, which makes one of three false claims: that no request
   * has prepared, that null requests prepared while this replica was primary, or that a checkpoint
   * that it has not reached is stable.
   */
  private viewChange(content: messages.ViewChange): messages.ViewChange {
    const empty = { ...content, prepared: [] };
    const n = this.checkpoint.n + this.group.checkpointEvery;
    const views = Array.from({ length: content.view }, (_, view) => view);
    const own = views.findLast((view) => this.proofs.primaryOf(view) === this.env.id) ?? 0;
    const replaced = (votes: number): messages.Prepared[] =>
      content.prepared.map(({ prePrepare: honest }) => {
        const prePrepare = this.nullProposal(own, honest.content.n);
        const { view, n, digest } = prePrepare.content;
        const prepares = this.inAllNames('prepare', { view, n, digest }).slice(0, votes);
        return { prePrepare, prepares };
      });
    return this.env.random.pick([
      empty,
      { ...empty, stable: [] },
      { ...empty, stable: this.inAllNames('checkpoint', { n, digest: '' }) },
      { ...content, prepared: replaced(1) },
      { ...content, prepared: replaced(Infinity) },
    ]);
  }

  /**
   * Falsifies a new-view message so that it drops committed requests and reuses their sequence
   * numbers.
   */
  private newView({ view, viewChanges, prePrepares }: messages.NewView): readonly Outgoing[] {
    const empty = { view, stable: [], prepared: [] };
    const own = this.sign('view-change', empty);
    const others = viewChanges.filter(({ by }) => by !== this.env.id);
    const again = prePrepares.map(({ content: { n } }) => this.nullProposal(view, n));
    const follows = (evidence: typeof viewChanges): Proposal[] =>
      this.proofs.prePreparesFor(view, evidence).map((one) => this.sign('pre-prepare', one));
    const startsWith = (
      evidence: typeof viewChanges,
      proposals = follows(evidence),
    ): messages.NewView => ({
      view,
      viewChanges: evidence,
      prePrepares: proposals,
    });
    const honest = [own, ...others];
    const outgoing = this.env.random.pick([
      startsWith(honest, again),
      startsWith(
        honest,
        follows(honest).map((one) => ({ ...one, signature: -1 })),
      ),
      startsWith([own, ...others.slice(1)]),
      startsWith(viewChanges.map(() => own)),
      startsWith([own, ...this.viewChanges.slice(0, others.length)]),
      startsWith(this.inAllNames('view-change', empty)),
    ]);
    this.viewChanges.push(...others);
    return [
      ['new-view', this.sign('new-view', outgoing)],
      ...again.map((one): Outgoing => ['pre-prepare', one]),
    ];
  }
}
