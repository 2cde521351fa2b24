import { JsonMachine } from '../parts/json-machine.ts';
import type { LoggedLease } from '../parts/leader-lease.ts';
import type { Decision, RangeServerConfig } from './contract.ts';
import type { PreparedTransaction } from './messages.ts';
import type { ChardonnayRules } from './rules.ts';

/** A record in a range's Raft log. `holder` identifies the replica that wrote the record. */
export type RangeRecord = { readonly holder: string } & (
  | { readonly op: 'lease'; readonly epoch: number; readonly until: number }
  | { readonly op: 'prepare'; readonly prepared: PreparedTransaction }
  | { readonly op: 'decision'; readonly tx: string; readonly decision: Decision }
);

/** One value of a key. The epoch and the counter together form the version's ID. */
export interface Version {
  readonly epoch: number;
  /** Orders the versions that the key got within one epoch. */
  readonly counter: number;
  readonly value: number;
}

interface RangeState {
  /** The most recently granted leader lease. Its `until` is the last epoch that it covers. */
  readonly lease: LoggedLease;
  /** The versions of each key, in the order in which their transactions held the lock. */
  readonly versions: Map<string, readonly Version[]>;
  readonly prepared: readonly PreparedTransaction[];
}

/** The replicated state of a range. Every replica builds it from the log. */
export class Range extends JsonMachine<RangeState> {
  /** Called after every change of the state. */
  onChange: (isRestored?: boolean) => void = () => {};
  private readonly config: RangeServerConfig;
  private readonly rules: ChardonnayRules;

  constructor(config: RangeServerConfig, rules: ChardonnayRules) {
    super({ lease: { holder: '', until: 0 }, versions: new Map(), prepared: [] });
    this.config = config;
    this.rules = rules;
  }

  /**
   * Applies a log record. Returns false and ignores the record if it is a lease request that is
   * denied, or if its author does not hold the lease.
   */
  doOp(record: RangeRecord): boolean {
    const { lease, prepared } = this.state;
    if (record.op === 'lease') {
      const { holder, epoch, until } = record;
      if (!this.rules.acceptsLease(lease, holder, epoch)) return false;
      this.state = { ...this.state, lease: { holder, until } };
    } else if (!this.rules.acceptsRecord(lease, record.holder)) {
      return false;
    } else if (record.op === 'prepare') {
      this.state = { ...this.state, prepared: [...prepared, record.prepared] };
    } else {
      const found = prepared.find(({ tx }) => tx === record.tx);
      if (found !== undefined && record.decision === 'COMMITTED') this.write(found);
      this.state = { ...this.state, prepared: prepared.filter((other) => other !== found) };
    }
    this.onChange();
    return true;
  }

  /** Returns the newest value of a key that was written in `epoch` or earlier. */
  read(key: string, epoch: number = Infinity): number {
    return this.newest(key, epoch)?.value ?? this.config.initialValue;
  }

  /** Returns the version with the highest ID among those of `epoch` and earlier epochs. */
  private newest(key: string, epoch: number): Version | undefined {
    let newest: Version | undefined;
    for (const version of this.state.versions.get(key) ?? []) {
      const order = newest && (version.epoch - newest.epoch || version.counter - newest.counter);
      if (version.epoch <= epoch && (order ?? 1) > 0) newest = version;
    }
    return newest;
  }

  protected override onRestore(): void {
    this.onChange(true);
  }

  private write({ tx, epoch, writes }: PreparedTransaction): void {
    const { versions } = this.state;
    for (const [key, value] of writes) {
      const previous = this.newest(key, epoch);
      const counter = previous?.epoch === epoch ? this.rules.nextCounter(previous.counter) : 0;
      versions.set(key, [...(versions.get(key) ?? []), { epoch, counter, value }]);
      this.config.report({ type: 'written', tx, key, epoch, value });
    }
  }
}
