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
    // Your code here.
  }

  onNewConfiguration(): void {
    // Your code here: restart the attempts that have not written a LOCK record.
  }

  onConfigurationCommitted(): void {
    // Your code here: start the attempts that were waiting for this.
  }

  undecided(): WriteRecord[] {
    // Your code here.
    return [];
  }

  onRecovered(_tx: string, _outcome: Outcome): void {
    // Your code here: reply to the application, or start another attempt.
  }

  unfinished(): string[] {
    // Your code here.
    return [];
  }
}

export const makeFarmCoordinator: MakeFarmCoordinator = (machine) => new Coordinator(machine);
