import type { Bug } from '../../harness/index.ts';
import { Backup } from './backup.ts';
import type { Devices, Interrupt, Packet } from './guest.ts';
import { Host } from './host.ts';
import type { Entry, EntryKind, RoleContext } from './log.ts';
import { Primary } from './primary.ts';
import type { HostLayers } from './reference.ts';

/** Returns the layer for a host whose roles are replaced by subclasses. */
function hostWith(roles: {
  readonly primary?: typeof Primary;
  readonly backup?: typeof Backup;
}): Pick<HostLayers, 'makeFtHost'> {
  class ModifiedHost extends Host {
    protected override createPrimary(context: RoleContext): Primary {
      return new (roles.primary ?? Primary)(context);
    }
    protected override createBackup(context: RoleContext): Backup {
      return new (roles.backup ?? Backup)(context);
    }
  }
  return { makeFtHost: (...args) => new ModifiedHost(...args) };
}

class PrimaryWithoutOutputEntries extends Primary {
  protected override log<T>(kind: EntryKind, data: T): T {
    return kind === 'output' ? data : super.log(kind, data);
  }
}

class BackupWithoutOutputEntries extends Backup {
  override send(): void {}
  override write(): void {}
}

class HostWithLocalClock extends Host {
  protected override devices(): Devices {
    return { ...super.devices(), clock: () => Math.floor(this.env.now()) };
  }
}

class BackupWithLateInterrupts extends Backup {
  protected override isDue(ic: number): boolean {
    return super.isDue(4 * Math.ceil(ic / 4));
  }
}

/** A buggy primary that logs the arrival of a packet, but not its content. */
class PrimaryWithoutPacketData extends Primary {
  protected override log<T>(kind: EntryKind, data: T): T {
    const isPacket = kind === 'interrupt' && (data as Interrupt).kind === 'packet';
    super.log(kind, isPacket ? { kind: 'packet' } : data);
    return data;
  }
}

class HostWithOwnPackets extends Host {
  private readonly packets: Packet[] = [];

  protected override onPacket(packet: Packet): void {
    this.packets.push(packet);
    super.onPacket(packet);
  }

  protected override createPrimary(context: RoleContext): Primary {
    return new PrimaryWithoutPacketData(context);
  }

  protected override createBackup(context: RoleContext): Backup {
    const nextPacket = (): Packet | undefined => this.packets.shift();
    return new (class extends Backup {
      protected override replayEntry(): unknown {
        const data = super.replayEntry() as Interrupt | undefined;
        if (data?.kind !== 'packet') return data;
        const packet = nextPacket();
        return packet === undefined ? { kind: 'timer' } : { kind: 'packet', packet };
      }
    })(context);
  }
}

/** Models a logging channel that loses entries without the backup noticing. */
export const lossyChannel: Pick<HostLayers, 'makeFtHost'> = hostWith({
  backup: class extends Backup {
    override onEntry(entry: Entry): void {
      if (entry.sn > this.channel.delivered) this.channel.delivered = entry.sn - 1;
      super.onEntry(entry);
    }

    /**
     * Discards entries that a diverged guest has passed without using them, instead of stalling.
     */
    override runSlice(): void {
      const isPassed = ({ kind, ic }: Entry): boolean => kind !== 'interrupt' && this.isDue(ic);
      while (this.log.length > 0 && isPassed(this.log[0]!)) this.replayEntry();
      super.runSlice();
    }
  },
});

export const bugs: readonly Bug<HostLayers>[] = [
  {
    id: 'VM1',
    title: 'Outputs are released at once',
    guarantee: 'a backup that goes live is consistent with every output of the primary',
    lesson:
      'If the primary sends a reply before the backup has the log entries that produced it, a ' +
      'failover loses the state behind that reply. The client then sees replies that contradict ' +
      'it.',
    scenarios: ['vm-ft/takeover', 'vm-ft/chaos'],
    layers: { rules: { mayLeave: () => true } },
  },
  {
    id: 'VM2',
    title: 'An output has no log entry of its own',
    guarantee: 'the backup replays up to the last output before it goes live',
    lesson:
      'The earlier entries take the backup only close to the output. If it goes live there, it ' +
      'can take a timer interrupt that the primary never took, and produce a different output.',
    scenarios: ['vm-ft/takeover', 'vm-ft/chaos'],
    seam: 'contract',
    layers: hostWith({ primary: PrimaryWithoutOutputEntries, backup: BackupWithoutOutputEntries }),
  },
  {
    id: 'VM3',
    title: 'The backup goes live without replaying the rest of the log',
    guarantee: 'the backup replays every entry that it has acknowledged',
    lesson:
      'The primary releases an output as soon as the backup has received its entry. The backup ' +
      'must therefore replay all received entries before it does anything on its own.',
    scenarios: ['vm-ft/slow-backup'],
    layers: { rules: { hasReplayed: () => true } },
  },
  {
    id: 'VM4',
    title: 'A host goes live although it lost the test-and-set',
    guarantee: 'at most one host goes live in a generation',
    lesson:
      'A failed peer and a failed network are both just silence. If both hosts go live, their ' +
      'guests diverge and clients see both. The shared disk lets only one of them continue.',
    scenarios: ['vm-ft/cut-off', 'vm-ft/isolate-role'],
    layers: { rules: { mayGoLive: () => true } },
  },
  {
    id: 'VM5',
    title: 'Each host gives the guest its own clock',
    guarantee: 'both guests are in the same state at the same step',
    lesson:
      'Everything that a guest cannot compute is an input. If one input is missing from the log, ' +
      'the guests diverge even without a failure.',
    scenarios: ['vm-ft/chaos'],
    seam: 'contract',
    layers: { makeFtHost: (...args) => new HostWithLocalClock(...args) },
  },
  {
    id: 'VM6',
    title: 'The backup delivers interrupts a few steps late',
    guarantee: 'an interrupt arrives at the same step on both hosts',
    lesson:
      'An interrupt changes what the guest does next, so the backup must deliver it at exactly ' +
      'the instruction that the log records.',
    scenarios: ['vm-ft/chaos'],
    seam: 'contract',
    layers: hostWith({ backup: BackupWithLateInterrupts }),
  },
  {
    id: 'VM7',
    title: 'The backup takes packets from the network instead of the log',
    guarantee: 'both guests receive the same packets in the same order',
    lesson:
      'Leaving packets out makes the log much smaller, but the two hosts may receive different ' +
      'packets, or receive them in a different order.',
    scenarios: ['vm-ft/chaos'],
    seam: 'contract',
    layers: { makeFtHost: (...args) => new HostWithOwnPackets(...args) },
  },
];
