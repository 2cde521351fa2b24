import type { Bug } from '../../harness/index.ts';
import type { FarmMachine } from './contract.ts';
import { type Attempt, Coordinator } from './coordinator.ts';
import type { FarmLayers } from './reference.ts';

class UnvalidatingCoordinator extends Coordinator {
  protected override validate(_attempt: Attempt, done: () => void): void {
    done();
  }
}

/** Returns a machine that writes each COMMIT-BACKUP record to only one backup. */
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
      'A locked object still has its old version, but is about to change. Two withdrawals that ' +
      'each read what the other writes would both pass validation (write skew).',
    scenarios: ['farm/chaos'],
    layers: { rules: { isValid: (before, now) => now.version === before.version } },
  },
  {
    id: 'FA2',
    title: 'A primary commits before all backups have the transaction',
    guarantee: 'a value that has been read survives f failures',
    lesson:
      'A primary exposes the new value as soon as it commits. If it then fails before the ' +
      'backups have received the record, no survivor knows that value.',
    scenarios: ['farm/failures'],
    layers: { rules: { backupsNeeded: () => 0 } },
  },
  {
    id: 'FA3',
    title: 'The application is told of a commit before any primary has the record',
    guarantee: 'a transaction that was reported as committed is never aborted',
    lesson:
      'Only COMMIT-BACKUP records then prove that validation succeeded. If those backups and the ' +
      'coordinator fail, recovery finds nothing but LOCK records, and aborts.',
    scenarios: ['farm/failures'],
    layers: { rules: { primariesNeeded: () => 0 } },
  },
  {
    id: 'FA4',
    title: 'Acknowledgements still count after the configuration has changed',
    guarantee: 'a transaction is decided only once',
    lesson:
      'A network card acknowledges every record, even one that its machine will ignore. After a ' +
      'reconfiguration, only the votes of the regions may decide.',
    scenarios: ['farm/failures'],
    layers: { rules: { goesOn: () => true } },
  },
  {
    id: 'FA5',
    title: 'A new primary serves reads without locking the objects of recovering transactions',
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'A former backup has the latest writes only in its log. Until recovery has applied them, a ' +
      'reader would see the previous values.',
    scenarios: ['farm/failures'],
    layers: { rules: { locksBeforeOpening: () => false } },
  },
  {
    id: 'FA6',
    title: 'Backups apply writes in the order of their truncation',
    guarantee: 'a backup ends up with the newest value of each object',
    lesson:
      'Each coordinator truncates its own transactions, so truncations reach a backup in any ' +
      'order. Only the versions tell which value is newer.',
    scenarios: ['farm/failures'],
    layers: { rules: { isNewer: () => true } },
  },
  {
    id: 'FA7',
    title: 'A machine replies to applications without a lease',
    guarantee: 'a read sees every transaction that finished before it started',
    lesson:
      'One-sided reads keep working on a machine that has been removed. Only the expiry of its ' +
      'lease can tell that machine, without a message, that its memory may be stale.',
    scenarios: ['farm/cut-off'],
    layers: { rules: { mayAnswer: () => true } },
  },
  {
    id: 'FA8',
    title: 'Transactions start before the new configuration is committed',
    guarantee: 'a transaction is decided only once',
    lesson:
      'Other machines may still serve the old configuration. Recovery can then find the locks ' +
      'of a new transaction and abort it, while its coordinator commits it.',
    scenarios: ['farm/failures'],
    layers: { rules: { mayBegin: () => true } },
  },
  {
    id: 'FA9',
    title: 'Objects that were only read are not validated',
    guarantee: 'transactions are serializable',
    lesson:
      'Reads take no locks, so an object can change between its read and the commit. Validation ' +
      'costs one more read per object, and proves that all reads were current at the same moment.',
    scenarios: ['farm/chaos'],
    seam: 'contract',
    layers: { makeFarmCoordinator: (...args) => new UnvalidatingCoordinator(...args) },
  },
  {
    id: 'FA10',
    title: 'COMMIT-BACKUP is written to only one backup per region',
    guarantee: 'every replica has every committed write',
    lesson:
      'FaRM has only f + 1 replicas, and any one of them may be the last survivor. A commit must ' +
      'therefore reach all of them, not a majority.',
    scenarios: ['farm/chaos'],
    seam: 'contract',
    layers: {
      makeFarmCoordinator: (machine, rules) => new Coordinator(withOneBackup(machine), rules),
    },
  },
];
