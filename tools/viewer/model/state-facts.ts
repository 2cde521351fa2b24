import { byName } from '../../../framework/common/lists.ts';
import { fieldsText } from '../../../framework/common/value-text.ts';
import type { LogView, OwnershipView, TableView } from '../../../framework/pack/view.ts';
import type { LogHistory, RevealedState } from './revealed.ts';
import type { RunData } from './run-data.ts';
import type { Fields, NodeHistory } from './states.ts';
import {
  membersOverTime,
  logOverTime,
  wordsOverTime,
  numberOverTime,
  type Change,
  type TimeSeries,
  type Fact,
  type Word,
} from './over-time.ts';

/** How the timeline draws a state field, such as a term. It is the same for all nodes. */
interface Profile {
  readonly kind: 'numbers' | 'members' | 'words';
  /** All values of the field as sorted strings. A value's position determines its colour. */
  readonly texts: readonly string[];
}

/** Matches a list of numbers, such as `0 3 11`. */
const NUMBERS = /^\d+( \d+)*$/;
/** Values that mean "nothing", which are drawn without a colour. */
const NOTHING: ReadonlySet<string> = new Set(['', 'none', 'null', 'undefined', 'false', '-']);
const WORDS_MAX = 60;

/** Builds the timeline rows that show node state over time. Each row is built on first use. */
export class NodeFacts {
  readonly tables: readonly TableView[];
  private readonly logs: readonly LogView[];
  private readonly made = new Map<string, readonly Fact[]>();
  private profiles: ReadonlyMap<string, Profile> | undefined = undefined;
  private readonly data: RunData;
  private readonly histories: ReadonlyMap<string, NodeHistory>;
  private readonly revealed: RevealedState;

  constructor(data: RunData, histories: ReadonlyMap<string, NodeHistory>, revealed: RevealedState) {
    this.data = data;
    this.histories = histories;
    this.revealed = revealed;
    const { views } = data.about;
    this.logs = views.filter((view) => view.kind === 'log');
    this.tables = views.filter((view) => view.kind === 'table');
  }

  /** Returns true if a node has any state to show. */
  hasState(node: string): boolean {
    const { revealed, histories } = this;
    return revealed.nodes.has(node) || histories.get(node)?.hasShown === true;
  }

  /** Returns one timeline row for each state field and each log of a node. */
  factsOf(node: string): readonly Fact[] {
    return this.once(`node ${node}`, () => [...this.fieldFacts(node), ...this.logFacts(node)]);
  }

  /** Returns the keys of a node's table, starting with those that change most often. */
  rowsOf({ name }: TableView, node: string): string[] {
    const rows = this.revealed.tables.get(name)?.get(node)?.rows ?? new Map();
    return [...rows]
      .toSorted(([, a], [, b]) => b.events.length - a.events.length)
      .map(([row]) => row);
  }

  /** Returns the keys of a node's table, sorted by name. */
  namesOf(view: TableView, node: string): string[] {
    return this.rowsOf(view, node).toSorted(byName);
  }

  /** Returns the timeline row for one key of a table, or no row if the node lacks that key. */
  rowFact(view: TableView, node: string, row: string): readonly Fact[] {
    return this.once(`row ${view.name} ${node} ${row}`, () => {
      const history = this.revealed.tables.get(view.name)?.get(node)?.rows.get(row);
      if (history === undefined) return [];
      const [first] = view.columns;
      const kinds = textsIn(
        this.allRows(view).flatMap(({ cells }) => cells.map((each) => each?.[first?.name ?? ''])),
      );
      const changes = history.events.map((event, i): Change<Word> => {
        const cells = history.cells[i];
        if (cells === undefined) return { record: this.recordOf(event), value: undefined };
        const value = cells[first?.name ?? ''] ?? '';
        const there = view.columns.filter(({ name }) => cells[name] !== undefined);
        const full = there.map(({ name, title = name }, column) =>
          column === 0 && typeof value === 'string' ? value : `${title} ${cells[name]}`,
        );
        const texts = [
          full.join(', '),
          there.map(({ name }) => String(cells[name])).join(' '),
          String(value),
        ];
        // Colour numbers by parity, so that each increment is visible. Colour strings by value.
        const hue = typeof value === 'number' ? (value % 2) * 4 : hueIn(kinds, value);
        return { record: this.recordOf(event), value: { texts, hue } };
      });
      return [{ key: row, title: row, drawn: wordsOverTime(this.data, changes) }];
    });
  }

  /**
   * Returns one timeline row per owner, such as a shard group. Each row shows the items, such as
   * shards, that the owner held over time.
   */
  owners({ numbers }: OwnershipView): readonly Fact[] {
    return this.once('owners', () => {
      const spans = this.data.about.spans.filter(({ row }) => row !== numbers);
      const members = [...new Set(spans.map(({ row }) => row))].toSorted(byName);
      const owners = [...new Set(spans.map(({ what }) => what))].toSorted(byName);
      return owners.map((owner): Fact => {
        const own = spans.filter(({ what }) => what === owner);
        const times = [...new Set(own.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))];
        const changes = times
          .toSorted((a, b) => a - b)
          .map((ms): Change<readonly string[]> => {
            const now = own.filter(({ fromMs, toMs }) => fromMs <= ms && ms < toMs);
            const value = now.length === 0 ? undefined : now.map(({ row }) => row);
            return { record: this.data.firstAt(ms * 1000), value };
          });
        return { key: owner, title: owner, drawn: membersOverTime(this.data, changes, members) };
      });
    });
  }

  private once(key: string, make: () => readonly Fact[]): readonly Fact[] {
    let facts = this.made.get(key);
    if (facts === undefined) this.made.set(key, (facts = make()));
    return facts;
  }

  private recordOf(event: number): number {
    return Math.min(this.data.firstOf(event), Math.max(0, this.data.length - 1));
  }

  private allRows({ name }: TableView): { cells: readonly (Fields | undefined)[] }[] {
    const nodes = this.revealed.tables.get(name)?.values() ?? [];
    return [...nodes].flatMap(({ rows }) => [...rows.values()]);
  }

  private fieldFacts(node: string): Fact[] {
    const { views } = this.data.about;
    const fields = views.find((view) => view.kind === 'fields');
    const shown = this.histories.get(node)?.shown ?? [];
    const names = new Set((fields?.fields ?? []).map(({ name }) => name));
    for (const { changed } of shown) for (const name of changed) names.add(name);
    return [...names].flatMap((name): Fact[] => {
      const isThere = shown.some(({ fields: all }) => all[name] !== undefined);
      if (!isThere || this.isDrawnElsewhere(node, name) || this.isEndOfLog(node, name)) return [];
      const { title = name } = fields?.fields.find((field) => field.name === name) ?? {};
      return [{ key: name, title, drawn: this.drawnField(node, name) }];
    });
  }

  /**
   * Returns true if a state field needs no timeline row of its own. That is the case if it is drawn
   * in the node's coloured role strip, or as a position in its log, such as the commit index.
   */
  private isDrawnElsewhere(node: string, name: string): boolean {
    const fields = this.data.about.views.find((view) => view.kind === 'fields');
    if (fields?.strip?.field === name) return true;
    return this.logs.some(
      (log) => this.logOf(log, node) !== undefined && log.marks.some((mark) => mark.name === name),
    );
  }

  /**
   * Returns true if a state field is redundant, because it always equals the first or last index of
   * a log that the timeline already draws.
   */
  private isEndOfLog(node: string, name: string): boolean {
    const all = this.histories.get(node)?.shown ?? [];
    const eventOf = (i: number): number => this.data.event[all[i]?.record ?? -1] ?? -1;
    // Compare the field with the log only after each complete event, because within an event one
    // may be updated before the other.
    const shown = all.filter(
      ({ fields }, i) => fields[name] !== undefined && eventOf(i) !== eventOf(i + 1),
    );
    return this.logs.some((view) => {
      const log = this.logOf(view, node);
      if (log === undefined) return false;
      const isAlways = (which: 'base' | 'last'): boolean =>
        shown.every(({ record, fields }) => {
          const event = this.data.event[record] as number;
          return log.after(event)?.[which] === fields[name];
        });
      return isAlways('last') || isAlways('base');
    });
  }

  private drawnField(node: string, name: string): TimeSeries {
    const profile = this.profileOf(name);
    const shown = this.histories.get(node)?.shown ?? [];
    const changes = <T>(read: (value: unknown) => T): Change<T>[] =>
      shown.map(({ record, fields }) => {
        const value = fields[name];
        return { record, value: value === undefined ? undefined : read(value) };
      });
    switch (profile.kind) {
      case 'numbers':
        return numberOverTime(this.data, changes(Number));
      case 'members': {
        const members = [...new Set(profile.texts.flatMap(listed))].toSorted(byName);
        return membersOverTime(
          this.data,
          changes((value) => listed(String(value))),
          members,
        );
      }
      case 'words': {
        const word = (value: unknown): Word => {
          const text = textOf(value);
          return { texts: [text], hue: hueIn(profile.texts, text) };
        };
        return wordsOverTime(this.data, changes(word));
      }
    }
  }

  private profileOf(name: string): Profile {
    this.profiles ??= profilesOf([...this.histories.values()]);
    return this.profiles.get(name) ?? { kind: 'words', texts: [] };
  }

  private logOf({ name }: LogView, node: string): LogHistory | undefined {
    return this.revealed.logs.get(name)?.get(node);
  }

  private logFacts(node: string): Fact[] {
    return this.logs.flatMap((view): Fact[] => {
      const log = this.logOf(view, node);
      if (log === undefined) return [];
      const history = this.histories.get(node);
      const records = new Set(log.moments.map(({ event }) => this.recordOf(event)));
      for (const { record, changed } of history?.shown ?? []) {
        // A record that lists no changed fields stands for a crash, which clears all fields.
        const isAbout =
          changed.length === 0 || view.marks.some(({ name }) => changed.includes(name));
        if (isAbout) records.add(record);
      }
      let at = 0;
      const changes = [...records]
        .toSorted((a, b) => a - b)
        .map((record) => {
          const event = this.data.event[record] as number;
          while ((log.moments[at + 1]?.event ?? Infinity) <= event) at++;
          const moment = log.moments[at]!;
          const fields = history?.after(record)?.fields ?? {};
          const marks = view.marks.map(({ name }) => Number(fields[name] ?? NaN));
          return { record, value: moment.event <= event ? { moment, marks } : undefined };
        });
      return [{ key: view.name, title: view.title, drawn: logOverTime(this.data, view, changes) }];
    });
  }
}

function profilesOf(histories: readonly NodeHistory[]): Map<string, Profile> {
  const values = new Map<string, Set<unknown>>();
  for (const { shown } of histories) {
    for (const { fields, changed } of shown) {
      for (const name of changed) {
        const all = values.get(name);
        if (all === undefined) values.set(name, new Set([fields[name]]));
        else all.add(fields[name]);
      }
    }
  }
  return new Map([...values].map(([name, all]) => [name, profileOf([...all])]));
}

function profileOf(values: readonly unknown[]): Profile {
  if (values.every((value) => typeof value === 'number')) return { kind: 'numbers', texts: [] };
  const texts = textsIn(values);
  const isList = texts.some((text) => text.includes(' '));
  const isMembers = isList && texts.every((text) => text === '' || NUMBERS.test(text));
  return { kind: isMembers ? 'members' : 'words', texts };
}

function textsIn(values: readonly unknown[]): string[] {
  const known = values.filter((value) => value !== undefined);
  return [...new Set(known.map(textOf))].toSorted(byName);
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : fieldsText(value, WORDS_MAX);
}

function listed(text: string): string[] {
  return text === '' ? [] : text.split(' ');
}

/**
 * Returns the palette index for the value `text`, which is the same on all nodes, or -1 for none.
 */
function hueIn(texts: readonly string[], text: string): number {
  return NOTHING.has(text) ? -1 : texts.filter((each) => !NOTHING.has(each)).indexOf(text) % 8;
}
