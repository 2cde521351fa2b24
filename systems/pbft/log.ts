import type { Env } from '../../sim/index.ts';
import type { Signed } from '../parts/signatures.ts';
import type { Checkpoint, NewView, Prepared, PrePrepare, Vote } from './messages.ts';
import { numberOf } from './proofs.ts';

/** A replica's messages for one sequence number. */
export interface Slot {
  /** The pre-prepare that was accepted in the current view. */
  accepted?: Signed<PrePrepare> | undefined;
  /**
   * The proof that a request prepared with this sequence number. If one prepared in several views,
   * this is the proof from the highest view.
   */
  prepared?: Prepared | undefined;
  committed?: PrePrepare | undefined;
  readonly prepare: Signed<Vote>[];
  readonly commit: Signed<Vote>[];
}

interface SavedView {
  readonly view: number;
  /** The new-view message of the last view that the replica entered. Undefined for view 0. */
  readonly newView?: Signed<NewView> | undefined;
}

const VIEW = 'view';
const STABLE = 'stable checkpoint';

/**
 * A replica's persistent state. The replica saves it before sending any message that depends on it.
 * The paper does not cover restarts. Here a replica must remember its votes across a restart, or it
 * would count as one of the f faulty replicas.
 */
export class Log {
  /** The logged messages for each sequence number above the stable checkpoint. */
  readonly slots: Map<number, Slot> = new Map();
  /** The service's snapshots at the stable checkpoint and at later ones, by sequence number. */
  readonly copies: Map<number, string> = new Map();
  /** The proof of the last stable checkpoint. */
  stable: readonly Signed<Checkpoint>[];
  private current: SavedView;
  private readonly env: Env;

  constructor(env: Env) {
    this.env = env;
    const { disk } = env;
    this.stable = disk.load(STABLE, []);
    this.current = disk.load<SavedView>(VIEW, { view: 0 });
    for (const file of disk.list()) {
      const [what, number] = file.split(' ');
      const n = Number(number);
      if (what === 'copy') this.copies.set(n, String(disk.read(file)));
      if (what === 'request' && n > this.h) Object.assign(this.slot(n), disk.load(file, {}));
    }
    this.resetAccepted(this.newView);
  }

  /** The low water mark: the sequence number of the stable checkpoint. */
  get h(): number {
    return numberOf(this.stable);
  }

  get view(): number {
    return this.current.view;
  }

  get newView(): Signed<NewView> | undefined {
    return this.current.newView;
  }

  /** The last view that the replica has entered. */
  get enteredView(): number {
    return this.newView?.content.view ?? 0;
  }

  /** True if the replica has left a view, and has not entered the next one. */
  get isChanging(): boolean {
    return this.view > this.enteredView;
  }

  slot(n: number): Slot {
    let slot = this.slots.get(n);
    if (slot === undefined) this.slots.set(n, (slot = { prepare: [], commit: [] }));
    return slot;
  }

  saveSlot(n: number): void {
    this.env.point('replica:before-save');
    const { accepted, prepared } = this.slot(n);
    this.env.disk.save(`request ${n}`, JSON.stringify({ accepted, prepared }));
  }

  saveCopy(n: number, copy: string): void {
    this.copies.set(n, copy);
    this.env.disk.save(`copy ${n}`, copy);
  }

  /** Records a stable checkpoint, and discards the messages and snapshots before it. */
  truncate(stable: readonly Signed<Checkpoint>[]): void {
    this.stable = stable;
    this.env.disk.save(STABLE, JSON.stringify(stable));
    for (const n of [...this.copies.keys()].filter((one) => one < this.h)) {
      this.copies.delete(n);
      this.env.disk.remove(`copy ${n}`);
    }
    for (const n of [...this.slots.keys()].filter((one) => one <= this.h)) {
      this.slots.delete(n);
      this.env.disk.remove(`request ${n}`);
    }
  }

  /** Leaves the current view, and waits for `view` to start. */
  leaveFor(view: number): void {
    this.saveView({ view, newView: this.newView });
  }

  enterView(newView: Signed<NewView>): void {
    this.saveView({ view: newView.content.view, newView });
    this.resetAccepted(newView);
  }

  private saveView(current: SavedView): void {
    this.env.point('replica:before-view');
    this.current = current;
    this.env.disk.save(VIEW, JSON.stringify(current));
  }

  /** Replaces the accepted pre-prepares of earlier views with those of the new-view message. */
  private resetAccepted(newView: Signed<NewView> | undefined): void {
    for (const slot of this.slots.values()) {
      if (slot.accepted?.content.view !== this.view) slot.accepted = undefined;
    }
    for (const message of newView?.content.prePrepares ?? []) {
      const { view, n } = message.content;
      if (view === this.view && n > this.h) this.slot(n).accepted = message;
    }
  }
}
