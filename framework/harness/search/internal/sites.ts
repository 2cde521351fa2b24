import type { DiskUse, InterceptedMessage } from '../../../../sim/index.ts';

/** The fields of each kind of site. */
interface SiteDetails {
  /** A message that the node sends. */
  readonly message: Pick<InterceptedMessage, 'link' | 'n' | 'delayUs' | 'isReply'>;
  /** The messages of one type that the node sends to one peer in one microsecond. */
  readonly burst: object;
  /** A microsecond in which the node sends TCP segments to one peer. */
  readonly connection: object;
  /** A microsecond in which the node sends, writes or changes its shown state. */
  readonly instant: object;
  /** A microsecond in which the node's code runs, if only to read a clock. */
  readonly step: object;
  /** An event in which the node neither sends nor writes, but may change its memory. */
  readonly silence: object;
  /** An env call that sends a message. */
  readonly send: { readonly life: number; readonly call: number };
  /** An env call that changes or syncs the disk. */
  readonly write: SiteDetails['send'];
  /** The `nth` use of its kind that the node's disk has had in this microsecond. */
  readonly disk: { readonly use: DiskUse; readonly nth: number };
}

export type SiteKind = keyof SiteDetails;

/** A place in a run at which a fault can be aimed. */
export type AimPoint<K extends SiteKind = SiteKind> = {
  [Kind in K]: SiteDetails[Kind] & {
    readonly kind: Kind;
    readonly node: string;
    readonly peer?: string | undefined;
    /** The type of the message, or a label for the step of the code. */
    readonly type: string;
    readonly atUs: number;
  };
}[K];

/** The sites of a run that have the same kind, nodes and type. */
export interface SiteGroup {
  /** The number of sites, including those that were not stored. */
  count: number;
  /** The stored sites in order of time. There is at least one. */
  readonly stored: AimPoint[];
}

/** Beyond this many sites, a group stores only those whose number is a power of two. */
const MAX_STORED = 50_000;

/** Counts all sites of a run, and stores a bounded number of them from each part of the run. */
export class Sites {
  readonly groups: Map<string, SiteGroup> = new Map();
  private storedCount = 0;

  /** True if some site was not stored. */
  get isSampled(): boolean {
    return this.groups.values().some(({ count, stored }) => stored.length < count);
  }

  add(site: AimPoint): void {
    const key = `${site.kind} ${site.node} ${site.peer} ${site.type}`;
    let group = this.groups.get(key);
    if (group === undefined) this.groups.set(key, (group = { count: 0, stored: [] }));
    const number = ++group.count;
    if (this.storedCount >= MAX_STORED && (number & (number - 1)) !== 0) return;
    this.storedCount++;
    group.stored.push(site);
  }
}

/** Names the step of the code that a site stands for. Nodes such as `s0` and `s1` share names. */
export function stepName({ kind, node, type }: AimPoint): string {
  return `${kind} ${node.replace(/\d+$/, '')} ${type}`;
}
