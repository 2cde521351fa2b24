/** Rebuilds the fields of one incarnation of a Raft from the changes in a trace. */
import type { RaftFields } from '../../wasm/raft-fields/raft-fields.ts';
import type { FieldReader } from '../../wasm/raft-fields/raft-view.ts';
import type { FieldChange, RawEntry, RawRecord, RawSite } from './raw-trace.ts';

export class TracedRaft implements FieldReader {
  /** The last change of each field. */
  readonly lastChanges: Map<string, FieldChange> = new Map();
  /** The last change of each field that has made its value smaller. */
  readonly lastDecreases: Map<string, FieldChange> = new Map();
  /** The statement with which the server last saved its state. */
  lastSave: RawSite | undefined;
  readonly lists: Map<string, RawEntry[]> = new Map();
  /** The statement that put each entry at its position. */
  readonly origins: WeakMap<RawEntry, RawSite | null> = new WeakMap();
  private held: readonly string[] = [];

  /** Applies a record, and returns its changes with the best known site of each. */
  update({ changes, held, site: release }: RawRecord<'fields'>): FieldChange[] {
    this.held = held;
    return changes.map((change) => {
      const { name, from, entries = [] } = change;
      if (from !== undefined) {
        const list = this.lists.get(name) ?? [];
        list.length = from;
        for (const entry of entries) list.push(entry);
        this.lists.set(name, list);
      }
      // An assignment that has already explained an earlier change does not explain this one.
      const isFresh = (change.site?.step ?? 0) > (this.lastChanges.get(name)?.site?.step ?? 0);
      const located = { ...change, site: isFresh ? change.site : release };
      if (Number(change.value) < Number(this.lastChanges.get(name)?.value)) {
        this.lastDecreases.set(name, located);
      }
      for (const entry of entries) this.origins.set(entry, located.site);
      this.lastChanges.set(name, located);
      return located;
    });
  }

  /** Returns true if the trace has all the fields that a mapping requires. */
  has({ term, role, log, commitIndex }: RaftFields): boolean {
    return [term, role.name, log, commitIndex.name].every((name) => this.lastChanges.has(name));
  }

  /** Returns the scalars, the length of each slice, and the fields of its first element. */
  values(): Map<string, number | string> {
    const values = new Map([...this.lastChanges.keys()].map((name) => [name, this.value(name)]));
    for (const [name, list] of this.lists) {
      values.set(name, list.length);
      for (const field of Object.keys(list[0] ?? {}))
        values.set(`${name}[0].${field}`, this.value(`${name}[0].${field}`));
    }
    return values;
  }

  value(name: string): number | string {
    const [list, field] = name.split('[0].') as [string, string?];
    const value =
      field === undefined ? this.lastChanges.get(name)?.value : this.lists.get(list)?.[0]?.[field];
    return typeof value === 'string' ? value : Number(value ?? 0);
  }

  length(list: string): number {
    return this.lists.get(list)?.length ?? 0;
  }

  entryTerm(list: string, position: number): number {
    const { $command: _command, ...integers } = this.lists.get(list)![position]!;
    const names = Object.keys(integers);
    const term =
      names.find((name) => /term/i.test(name)) ?? names.find((name) => !/ind?e?x|idx/i.test(name));
    return Number(integers[term ?? ''] ?? 0);
  }

  entryCommand(list: string, position: number): unknown {
    return this.lists.get(list)![position]!['$command'] ?? undefined;
  }

  isHeld(lock: string): boolean {
    return this.held.includes(lock);
  }
}
