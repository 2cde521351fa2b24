/** Your implementation of FaRM's commit protocol. README.md describes the task. */
import type {
  FarmCoordinator,
  FarmMachine,
  LockReply,
  MakeFarmCoordinator,
  Outcome,
  TransactRequest,
  WriteRecord,
} from 'faultlab/systems/farm';

class Coordinator implements FarmCoordinator {
  readonly machine: FarmMachine;

  constructor(machine: FarmMachine) {
    this.machine = machine;
  }

  async transact(
    _request: TransactRequest,
    _client: string,
  ): Promise<readonly number[] | undefined> {
    // Your code here (§4): execute, lock, validate, commit at backups and primaries, and truncate.
    return undefined;
  }

  onLockReply(_reply: LockReply): void {
    // Your code here: handle a primary's reply to a LOCK record (§4).
  }

  onNewConfiguration(): void {
    // Your code here: restart the attempts that have not written a LOCK record.
  }

  onConfigurationCommitted(): void {
    // Your code here: start the transactions that were waiting for the new configuration.
  }

  undecided(): WriteRecord[] {
    // Your code here: return one LOCK record for each transaction attempt that recovery must
    // decide.
    return [];
  }

  onRecovered(_tx: string, _outcome: Outcome): void {
    // Your code here: reply to the application, or start another attempt.
  }

  unfinished(): string[] {
    // Your code here: return the IDs of the transaction attempts that are still in progress.
    return [];
  }
}

export const makeFarmCoordinator: MakeFarmCoordinator = (machine) => new Coordinator(machine);
