import type { Bug } from '../../framework/authoring/index.ts';
import type { FarmMachine, TransactRequest } from './contract.ts';
import { type Attempt, Coordinator } from './coordinator.ts';
import type { FarmLayers } from './reference.ts';

class UnvalidatingCoordinator extends Coordinator {
  protected override validate(_attempt: Attempt, done: () => void): void {
    done();
  }
}

class PessimisticCoordinator extends Coordinator {
  override transact(request: TransactRequest, client: string): ReturnType<Coordinator['transact']> {
    const steps = request.steps.map(({ key, add = 0 }) => ({ key, add }));
    return super.transact({ ...request, steps }, client);
  }
}

/** Wraps `machine` with a bug: each COMMIT-BACKUP record is written to only one backup. */
function withOneBackup(machine: FarmMachine): FarmMachine {
  const write: FarmMachine['write'] = (type, contents, receivers, onAcked) => {
    const limit = type === 'COMMIT-BACKUP' ? 1 : Infinity;
    machine.write(type, contents, (replicas) => receivers(replicas).slice(0, limit), onAcked);
  };
  return Object.create(machine, { write: { value: write } }) as FarmMachine;
}

export const bugs: readonly Bug<FarmLayers>[] = [
  {
    id: 'FA1',
    title: 'Validation ignores locks',
    guarantee: 'transactions are serializable',
    lesson:
      'A locked object still has its old version, but is about to change. If validation ' +
      'compares only versions, two withdrawals that each read the account that the other ' +
      'writes can both commit (write skew).',
    scenarios: ['farm/chaos'],
    layers: { rules: { isValid: (before, now) => now.version === before.version } },
  },
  {
    id: 'FA2',
    title: 'A primary commits before all backups have the transaction',
    guarantee: 'a value that has been read survives the failure of f of its f + 1 replicas',
    lesson:
      'Readers see the new value as soon as the primary commits. If the primary then fails ' +
      'before the backups have received their COMMIT-BACKUP records, that value is lost.',
    scenarios: ['farm/failures', 'farm/commit-order'],
    layers: { rules: { backupsNeeded: () => 0 } },
  },
  {
    id: 'FA3',
    title: 'A commit is reported to the application before any primary has COMMIT-PRIMARY',
    guarantee: 'a transaction that was reported as committed is never aborted',
    lesson:
      'Until a primary stores COMMIT-PRIMARY, only the COMMIT-BACKUP records prove that ' +
      'validation succeeded. If the coordinator and the backups fail, recovery finds only LOCK ' +
      'records, and aborts a transaction that was reported as committed.',
    scenarios: ['farm/failures', 'farm/commit-order'],
    layers: { rules: { primariesNeeded: () => 0 } },
  },
  {
    id: 'FA4',
    title: 'A coordinator still counts acknowledgements after the configuration has changed',
    guarantee: 'a transaction is decided only once',
    lesson:
      'A network card acknowledges every record, even one from an old configuration that the ' +
      'CPU will discard. After a reconfiguration, the coordinator must therefore ignore ' +
      'acknowledgements, and let recovery decide the transaction.',
    scenarios: ['farm/failures'],
    layers: { rules: { goesOn: () => true } },
  },
  {
    id: 'FA5',
    title: 'A new primary serves reads without locking the objects of recovering transactions',
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'A backup that has just become the primary has the latest writes only in its log. It ' +
      'must lock those objects until recovery has applied the writes, or readers see stale ' +
      'values.',
    scenarios: ['farm/failures'],
    layers: { rules: { locksBeforeOpening: () => false } },
  },
  {
    id: 'FA6',
    title: 'Backups apply writes in the order of truncation, without comparing versions',
    guarantee: 'a backup ends up with the newest value of each object',
    lesson:
      "A backup applies a transaction's writes when the coordinator truncates the transaction. " +
      'Truncations from different coordinators can arrive in any order, so the backup must ' +
      'compare versions to keep the newest value.',
    scenarios: ['farm/failures'],
    layers: { rules: { isNewer: () => true } },
  },
  {
    id: 'FA7',
    title: 'A machine replies to applications without a lease',
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'A machine that is cut off cannot be notified that it has been removed, and can still ' +
      'read its own, stale memory. It must therefore stop replying to applications when its ' +
      'lease expires.',
    scenarios: ['farm/cut-off', 'farm/deposed-server'],
    layers: { rules: { mayAnswer: () => true } },
  },
  {
    id: 'FA8',
    title: 'Transactions start before the new configuration is committed',
    guarantee: 'a transaction is decided only once',
    lesson:
      'Until the new configuration is committed, other machines may still serve the old one. ' +
      'Recovery may then abort a transaction that started too early, while its coordinator ' +
      'commits it.',
    scenarios: ['farm/failures'],
    layers: { rules: { mayBegin: () => true } },
  },
  {
    id: 'FA9',
    title: 'Objects that were only read are not validated',
    guarantee: 'transactions are serializable',
    lesson:
      'Reads take no locks, so an object can change between the read and the commit. ' +
      'Validation reads each such object again, to confirm that all values that the ' +
      'transaction read were current at the same moment.',
    scenarios: ['farm/chaos'],
    seam: 'contract',
    layers: { makeFarmCoordinator: (...args) => new UnvalidatingCoordinator(...args) },
  },
  {
    id: 'FA10',
    title: 'COMMIT-BACKUP is written to only one backup per region',
    guarantee: 'every replica has every committed write',
    lesson:
      'A region has only f + 1 replicas and must survive f failures, so any replica may be the ' +
      'last survivor. A commit must therefore reach all replicas, not just a majority.',
    scenarios: ['farm/chaos'],
    seam: 'contract',
    layers: {
      makeFarmCoordinator: (machine, rules) => new Coordinator(withOneBackup(machine), rules),
    },
  },
  {
    id: 'FA11',
    title: 'Objects that are only read are locked and written back, instead of validated',
    guarantee: 'an object that is only read is never locked',
    lesson:
      "The results are still serializable, but each such read now needs the primary's CPU and " +
      'f + 3 writes instead of one read, and readers of the same object abort each other.',
    scenarios: ['farm/readers'],
    seam: 'contract',
    layers: { makeFarmCoordinator: (...args) => new PessimisticCoordinator(...args) },
  },
  {
    id: 'FA12',
    title: 'A machine acknowledges a log record before it is in non-volatile memory',
    guarantee: 'a committed transaction survives a power failure of all machines',
    lesson:
      'A coordinator reports a commit when the network cards have acknowledged its records, and ' +
      'no CPU need have seen them yet. If the records then wait in a volatile buffer, a power ' +
      'failure erases every copy at once, however many backups there are.',
    scenarios: ['farm/power-failure'],
    layers: { rules: { isDurableWhenAcked: () => false } },
  },
];
