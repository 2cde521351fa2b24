import { JsonMachine } from '../parts/json-machine.ts';
import type { Outcome, SpannerReplicaConfig, Writes } from './contract.ts';
import type { LeaseInterval, LogRecord, PreparedTransaction } from './log-records.ts';
import type { SpannerRules } from './rules.ts';

type Version = readonly [ts: number, value: number];

interface TabletState {
  readonly lease: LeaseInterval;
  /** The highest timestamp in the log (`t_safe^Paxos` in §4.1.3). */
  readonly last: number;
  /** The versions of each key, oldest first. */
  readonly versions: Map<string, readonly Version[]>;
  readonly prepared: readonly PreparedTransaction[];
  /** The outcomes that this group has decided as a coordinator, by transaction ID. */
  readonly outcomes: Map<string, Outcome>;
}

/** The replicated state of a group (§2.1). Every replica builds it from the log. */
export class Tablet extends JsonMachine<TabletState> {
  /** Called after every change to the tablet's state. */
  onChange: (isRestored?: boolean) => void = () => {};
  private readonly config: SpannerReplicaConfig;
  private readonly rules: SpannerRules;

  constructor(config: SpannerReplicaConfig, rules: SpannerRules) {
    const lease = { holder: '', from: 0, until: -1 };
    super({ lease, last: 0, versions: new Map(), prepared: [], outcomes: new Map() });
    this.config = config;
    this.rules = rules;
  }

  doOp(record: LogRecord): true {
    const { lease, prepared } = this.state;
    if ('ts' in record) this.update({ last: record.ts });
    switch (record.op) {
      case 'lease':
        if (this.rules.acceptsLease(lease, record.lease)) this.update({ lease: record.lease });
        break;
      case 'commit':
        this.storeOutcome(record.tid, record.ts);
        this.write(record.ts, record.writes);
        break;
      case 'abort':
        this.storeOutcome(record.tid, 'ABORTED');
        break;
      case 'prepare':
        this.update({ prepared: [...prepared, record.prepared] });
        break;
      case 'outcome':
        this.finishPrepared(record.tid, record.outcome);
        break;
      case 'tick':
        break;
    }
    this.onChange();
    return true;
  }

  /** Returns the newest version of a key whose timestamp is at most `ts`. */
  read(key: string, ts: number = Infinity): Version {
    const version = this.state.versions.get(key)?.findLast(([written]) => written <= ts);
    return version ?? [0, this.config.initialValue];
  }

  get safeTime(): number {
    return this.rules.safeTime(this.state.last, this.state.prepared);
  }

  protected override onRestore(): void {
    this.onChange(true);
  }

  private storeOutcome(tid: string, outcome: Outcome): void {
    this.state.outcomes.set(tid, outcome);
    this.config.report({ type: 'outcome', tid, outcome });
  }

  private finishPrepared(tid: string, outcome: Outcome): void {
    const { prepared } = this.state;
    const found = prepared.find((transaction) => transaction.tid === tid);
    if (found !== undefined && outcome !== 'ABORTED') this.write(outcome, found.writes);
    this.update({ prepared: prepared.filter((transaction) => transaction !== found) });
  }

  private write(ts: number, writes: Writes): void {
    const { versions } = this.state;
    for (const [key, value] of writes)
      versions.set(key, [...(versions.get(key) ?? []), [ts, value]]);
    this.config.report({ type: 'written', ts });
  }

  private update(fields: Partial<TabletState>): void {
    this.state = { ...this.state, ...fields };
  }
}
