/**
 * The directory: a membership service on the driver's node that uses heartbeats to decide which
 * workers are alive.
 */
import type { Env } from '../../sim/index.ts';
import { type Address, DRIVER, type Envelope, nodeOf, Session, type View } from './session.ts';

interface Heartbeat {
  readonly incarnation: number;
  /** The version of the latest membership view that the worker has received. */
  readonly version: number;
}

export class Directory {
  /** The driver's RPC endpoint. */
  readonly session: Session;
  /** The number of times that the directory has declared a worker dead. */
  deaths = 0;
  private view: View = { version: 0, members: [DRIVER] };
  private readonly live = new Map<string, { readonly address: Address; heardMs: number }>();
  private readonly incarnations = new Map<string, number>();
  private readonly env: Env;

  constructor(env: Env, timeoutMs: number) {
    this.env = env;
    this.session = new Session(env, DRIVER);
    const deliver = (envelope: Envelope): void => this.session.deliver(envelope);
    const heartbeat = (body: Heartbeat, node: string): void => this.onHeartbeat(body, node);
    env.receive({ request: deliver, reply: deliver, heartbeat });
    const checkWorkers = (): void => {
      for (const [node, { heardMs }] of this.live) {
        if (env.monotonic() - heardMs <= timeoutMs) continue;
        this.remove(node);
        this.publish();
      }
      env.setTimer(timeoutMs / 4, checkWorkers);
    };
    checkWorkers();
  }

  private onHeartbeat({ incarnation, version }: Heartbeat, node: string): void {
    const latest = this.incarnations.get(node) ?? 0;
    if (incarnation < latest) return;
    this.incarnations.set(node, incarnation);
    const heardMs = this.env.monotonic();
    const known = this.live.get(node);
    if (known !== undefined && incarnation === latest) {
      known.heardMs = heardMs;
      if (version < this.view.version) this.sendView(node);
      return;
    }
    if (known !== undefined) this.remove(node);
    this.live.set(node, { address: `${node}#${this.view.version + 1}`, heardMs });
    this.publish();
  }

  private remove(node: string): void {
    this.env.show({ dead: this.live.get(node)!.address });
    this.live.delete(node);
    this.deaths++;
  }

  private publish(): void {
    const workers = [...this.live.values()].map(({ address }) => address);
    this.view = { version: this.view.version + 1, members: [DRIVER, ...workers] };
    for (const node of this.live.keys()) this.sendView(node);
    this.session.adopt(this.view);
  }

  private sendView(node: string): void {
    this.env.send(node, 'view', { view: this.view, incarnation: this.incarnations.get(node) });
  }
}

/**
 * Registers a worker with the membership service, and keeps sending heartbeats. Calls `start` with
 * a new RPC session when the worker joins, and again whenever it rejoins after being declared dead.
 */
export function joinCluster(env: Env, timeoutMs: number, start: (session: Session) => void): void {
  let session: Session | undefined;
  let version = 0;
  const deliver = (envelope: Envelope): void => session?.deliver(envelope);
  env.receive({
    request: deliver,
    reply: deliver,
    view({ view, incarnation }: { view: View; incarnation: number }) {
      if (incarnation !== env.incarnation || view.version <= version) return;
      version = view.version;
      session?.adopt(view);
      const address = view.members.find((member) => nodeOf(member) === env.id)!;
      if (address === session?.address) return;
      session = new Session(env, address);
      session.adopt(view);
      start(session);
    },
  });
  const sendHeartbeat = (): void => {
    env.send(nodeOf(DRIVER), 'heartbeat', { incarnation: env.incarnation, version });
    env.setTimer(timeoutMs / 4, sendHeartbeat);
  };
  sendHeartbeat();
}
