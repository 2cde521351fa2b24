import type { Bug } from '../../framework/authoring/index.ts';
import { Backup } from './backup.ts';
import type { Devices, Interrupt, Packet } from './guest.ts';
import { Host } from './host.ts';
import type { Entry, EntryKind, RoleContext } from './log.ts';
import { Primary } from './primary.ts';
import type { HostLayers } from './reference.ts';

/**
 * Returns a `makeFtHost` function whose hosts use the given subclasses of `Primary` and `Backup`.
 */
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

class HostWithoutFence extends Host {
  protected override fenceDisk(): boolean {
    return true;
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
     * Discards the entries for instructions that the guest has already passed, and then replays.
     * After a lost entry, the guest diverges and may never consume them, which would block the log.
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
    title: 'The primary releases outputs without waiting for the backup',
    guarantee: 'a backup that goes live is consistent with every output of the primary',
    lesson:
      'If the primary sends a reply before the backup has the log entries that produced it, a ' +
      'failover loses the state behind that reply. The new primary can then contradict what the ' +
      'client has already seen.',
    scenarios: ['vm-ft/takeover', 'vm-ft/chaos', 'vm-ft/held-log'],
    layers: { rules: { mayLeave: () => true } },
  },
  {
    id: 'VM2',
    title: 'The primary does not write a log entry for an output',
    guarantee: 'the backup replays up to the last output before it goes live',
    lesson:
      'Without an entry for the output, the backup replays only up to the last input before it. ' +
      'If the backup goes live at that point, it can take a timer interrupt that the primary ' +
      'never took, and produce a different output.',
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
    guarantee: 'at most one host of a primary-backup pair goes live',
    lesson:
      'A host cannot distinguish a failed peer from a failed network. If both hosts go live, ' +
      'their guests diverge and clients get replies from both. The test-and-set on the shared ' +
      'disk lets only one host continue.',
    scenarios: ['vm-ft/cut-off', 'vm-ft/deposed-server', 'vm-ft/isolate-role'],
    layers: { rules: { mayGoLive: () => true } },
  },
  {
    id: 'VM5',
    title: "The guest reads its host's local clock, and the value is not logged",
    guarantee: "the primary's and the backup's guests are in the same state at each instruction",
    lesson:
      'Every nondeterministic value, including the time, is an input that must be logged. If one ' +
      'is missing from the log, the backup diverges from the primary even without a failure.',
    scenarios: ['vm-ft/chaos'],
    seam: 'contract',
    layers: { makeFtHost: (...args) => new HostWithLocalClock(...args) },
  },
  {
    id: 'VM6',
    title: 'The backup delivers interrupts a few instructions late',
    guarantee: 'an interrupt arrives at the same instruction on both hosts',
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
      'Omitting packet contents makes the log much smaller, but the two hosts may receive ' +
      'different packets, or receive them in a different order.',
    scenarios: ['vm-ft/chaos'],
    seam: 'contract',
    layers: { makeFtHost: (...args) => new HostWithOwnPackets(...args) },
  },
  {
    id: 'VM8',
    title: 'A host goes live without fencing the shared disk',
    guarantee: 'a replaced primary no longer writes to the shared disk',
    lesson:
      'A primary that was only paused may resume and find the acknowledgement for a held disk ' +
      'write. The Output Rule then lets it overwrite what the new primary has written since. ' +
      'The test-and-set comes too late to stop it, so the disk itself must reject the write.',
    scenarios: ['vm-ft/paused'],
    seam: 'contract',
    layers: { makeFtHost: (...args) => new HostWithoutFence(...args) },
  },
];
