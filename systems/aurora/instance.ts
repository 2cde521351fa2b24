/**
 * Writer failover. The control plane grants a lease to one database instance at a time, and that
 * instance runs the writer.
 */
import { type Env, LaterReply } from '../../sim/index.ts';
import { isOver, Lease } from '../parts/lease.ts';
import { answerPings, Contact } from './contact.ts';
import type { AuroraRequest, AuroraWriter, AuroraWriterConfig } from './contract.ts';

export const CONTROL = 'control';

/**
 * The control plane's reply to a lease request. `holder` identifies the writer of `epoch`, in the
 * form `NODE/INCARNATION`.
 */
interface Grant {
  readonly epoch: number;
  readonly holder?: string | undefined;
}

/**
 * Runs the control plane. It chooses another writer only after the last writer's lease has expired.
 * The repair of a segment also starts a new epoch, in which the same instance stays the writer.
 * @param onChosen receives the node of each new writer
 */
export function serveControlPlane(
  env: Env,
  leaseMs: number,
  onChosen?: (node: string) => void,
): void {
  let grant = env.disk.load<Grant>('grant', { epoch: 0 });
  let grantedAt = grant.epoch === 0 ? -Infinity : env.monotonic();
  const repairs = new Set<string>();
  const startEpoch = (holder: string | undefined): void => {
    grant = { epoch: grant.epoch + 1, holder };
    env.disk.save('grant', JSON.stringify(grant));
  };
  answerPings(env);
  env.serve({
    new_epoch({ repair }: { repair: string }): Grant {
      if (!repairs.has(repair)) startEpoch(grant.holder);
      repairs.add(repair);
      return grant;
    },
    lease({ holder }: { holder: string }, from: string): Grant {
      if (holder !== grant.holder && isOver(leaseMs, grantedAt, env.monotonic())) {
        startEpoch(holder);
        onChosen?.(from);
      }
      if (holder === grant.holder) grantedAt = env.monotonic();
      return grant;
    },
  });
}

/**
 * Runs a database instance, which is a standby until the control plane makes it the writer. It asks
 * for the lease only while it can work, so that it does not keep the lease from the other instance.
 * @param volume its storage nodes must call {@link answerPings}
 */
export function serveInstance(
  env: Env,
  leaseMs: number,
  volume: Pick<AuroraWriterConfig, 'groups' | 'readQuorum'>,
  makeWriter: (
    config: Pick<AuroraWriterConfig, 'epoch' | 'isLeaseHeld' | 'isDeposed'>,
  ) => AuroraWriter,
): void {
  const holder = `${env.id}/${env.incarnation}`;
  let latest = 0;
  let current: { writer: AuroraWriter; lease: Lease } | undefined;
  const onGrant = ({ epoch, holder: owner }: Grant, sentAt: number): void => {
    if (epoch > latest) {
      latest = epoch;
      const lease = new Lease(env, leaseMs);
      const isDeposed = (): boolean => latest > epoch;
      const config = { epoch, isLeaseHeld: () => lease.isHeld && !isDeposed(), isDeposed };
      current = owner === holder ? { writer: makeWriter(config), lease } : undefined;
      if (current === undefined) env.show({ role: 'standby' });
    }
    if (epoch === latest) current?.lease.granted(sentAt);
  };
  const control = new Contact(env, leaseMs, [[CONTROL]], 1);
  const storage = new Contact(env, leaseMs, volume.groups, volume.readQuorum);
  const renew = (): void => {
    const sentAt = env.monotonic();
    const onReply = (grant: unknown): void => {
      if (grant === undefined) return;
      control.succeeded();
      onGrant(grant as Grant, sentAt);
    };
    const canWork = [control, storage].map((contact) => contact.check()).every(Boolean);
    if (canWork) {
      control.started();
      env.request(CONTROL, 'lease', { holder }, onReply, { timeoutMs: leaseMs });
    }
    env.setTimer(leaseMs / 4, renew);
  };
  env.serve({
    transact(request: AuroraRequest) {
      if (current === undefined) return undefined;
      const reply = new LaterReply();
      storage.started();
      current.writer.transact(request, (values) => {
        storage.succeeded();
        reply.answer(values);
      });
      return reply;
    },
    log: ({ after }: { after: number }) => current?.writer.logAfter?.(after),
  });
  renew();
}
