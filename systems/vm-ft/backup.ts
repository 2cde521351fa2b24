/** The backup (§2.1). It replays the primary's log, and drops the outputs of its guest. */
import { StreamReceiver } from '../parts/stream.ts';
import type { Devices, Interrupt } from './guest.ts';
import type { Entry, RoleContext } from './log.ts';

/** A host's backup role, which lasts for one generation (one primary-backup pair). */
export class Backup implements Devices {
  protected readonly context: RoleContext;
  protected readonly channel: StreamReceiver<Entry>;
  /** The log entries that have been received, but not yet replayed. */
  protected readonly log: Entry[] = [];

  constructor(context: RoleContext) {
    this.context = context;
    const { config, generation, guest } = context;
    config.report({ type: 'received', generation, ic: guest.ic });
    this.channel = new StreamReceiver((entry) => {
      this.log.push(entry);
      config.report({ type: 'received', generation, ic: entry.ic });
    });
  }

  /** The number of log entries that have been received, but not yet replayed. */
  get backlog(): number {
    return this.log.length;
  }

  onEntry(entry: Entry): void {
    this.channel.receive(entry);
    this.acknowledge();
  }

  /** Acknowledges the log entries that have arrived, whether or not they have been replayed. */
  acknowledge(): void {
    this.context.sendToPeer('received', { sn: this.channel.delivered });
  }

  /**
   * Replays the log for one time slice. The guest must not run past the last log entry received,
   * because the primary may have taken an interrupt at any later instruction.
   */
  runSlice(): void {
    const { guest, config } = this.context;
    for (let steps = 0; steps < config.replaySteps && this.log.length > 0;) {
      const { kind, ic } = this.log[0]!;
      if (kind === 'interrupt' && this.isDue(ic)) {
        guest.interrupt(this.replayEntry() as Interrupt);
      } else {
        guest.step();
        steps++;
      }
    }
  }

  /**
   * Returns true if the guest has reached instruction `ic`, at which the primary took an interrupt.
   */
  protected isDue(ic: number): boolean {
    return this.context.guest.ic >= ic;
  }

  /** Removes the next entry from the log, and returns its data. */
  protected replayEntry(): unknown {
    const { env, config, guest, generation } = this.context;
    const { sn, data } = this.log.shift()!;
    config.report({ type: 'entry', generation, sn, guest: guest.summary() });
    env.show({ entries: sn });
    return data;
  }

  clock(): number {
    return this.replayEntry() as number;
  }

  random(): number {
    return this.replayEntry() as number;
  }

  read(): string | undefined {
    return this.replayEntry() as string | undefined;
  }

  send(): void {
    this.replayEntry();
  }

  write(): void {
    this.replayEntry();
  }
}
