import pc from 'picocolors';
import type { Trace } from '../../../sim/index.ts';
import type { HistoryLine } from '../../definitions/define/history.ts';
import { fieldsText, valueText } from '../../common/value-text.ts';
import { callText, statusText, operationText } from '../text/state.ts';
import { heldFieldText, type HeldState } from '../trace/held-state.ts';
import { statesAfter, type NodeState } from '../trace/state-at.ts';
import { clean, fold } from '../fold.ts';

const VALUE_ROOM = 200;

/** One item of a node's state, such as a field, a pending call or a file. */
interface Item {
  /** The item's name without its value, such as `term`. */
  readonly name: string;
  readonly text: string;
  /**
   * The list that the item belongs to, if any. Only a few unchanged items of a list are printed.
   */
  readonly sort?: (typeof SORTS)[number];
}

const SORTS = ['operations', 'calls', 'files'] as const;

/** Maximum number of unchanged items to print per category. */
const MAX_UNCHANGED = 4;

/**
 * Formats the state of one node, or of all nodes, after event `now`. `*` marks the items that
 * differ from the state after event `before`, and `-` marks those that are gone.
 */
export function inspectLines(
  { trace, history }: { readonly trace: Trace; readonly history: readonly HistoryLine[] },
  held: HeldState,
  now: number,
  before: number,
  node: string | undefined,
  width: number,
): string[] {
  const ascending = [now, before].toSorted((a, b) => a - b);
  const states = statesAfter(trace, ascending, history);
  const past = new Map(states[ascending.indexOf(before)]?.map((state) => [state.node, state]));
  return (states[ascending.lastIndexOf(now)] ?? [])
    .filter((state) => node === undefined || state.node === node)
    .flatMap((state) => [
      pc.bold(clean(state.node)),
      ...markedLines(itemsOf(state), past.get(state.node), width),
      ...held
        .groupsAfter(state.node, now)
        .flatMap(({ title, fields }) => [
          ...line(' ', title, width).map(pc.cyan),
          ...fields.flatMap((one) =>
            line(one.event > before ? '*' : ' ', heldFieldText(one), width, '  '),
          ),
        ]),
    ]);
}

function markedLines(items: readonly Item[], past: NodeState | undefined, width: number): string[] {
  const had = past === undefined ? [] : itemsOf(past);
  const texts = new Map(had.map(({ name, text }) => [name, text]));
  const names = new Set(items.map(({ name }) => name));
  const isOld = ({ name, text }: Item): boolean => texts.get(name) === text;
  const changed = items.filter((item) => !isOld(item));
  const gone = had.filter(({ name }) => !names.has(name));
  return [
    ...items
      .filter((item) => item.sort === undefined)
      .flatMap((item) =>
        isOld(item) ? line(' ', item.text, width) : line('*', changedText(item, texts), width),
      ),
    ...SORTS.flatMap((sort) => {
      const [old, fresh] = [items.filter(isOld), changed].map((some) =>
        some.filter((item) => item.sort === sort),
      ) as [Item[], Item[]];
      return sort === 'files'
        ? [...fileLines(' ', old, width), ...fileLines('*', fresh, width)]
        : [...oldLines(old, sort, width), ...fresh.flatMap(({ text }) => line('*', text, width))];
    }),
    ...gone.flatMap(({ text }) => line('-', text, width)),
  ];
}

/** Formats a changed item with its previous value, such as `term = 3 (was 2)`. */
function changedText({ name, text }: Item, texts: ReadonlyMap<string, string>): string {
  const was = texts.get(name);
  return was === undefined ? text : `${text}  (was ${was.replace(`${name} = `, '')})`;
}

function fileLines(mark: string, files: readonly Item[], width: number): string[] {
  const names = files.map(({ name }) => name.slice('file '.length)).join(', ');
  return names === '' ? [] : line(mark, `files ${names}`, width);
}

/** Formats the last few unchanged items, and counts the others. */
function oldLines(items: readonly Item[], sort: string, width: number): string[] {
  const left = items.length - MAX_UNCHANGED;
  const lines = items.slice(-MAX_UNCHANGED).flatMap(({ text }) => line(' ', text, width));
  return left <= 0 ? lines : [...line(' ', `${left} older ${sort}, and:`, width), ...lines];
}

function line(mark: string, text: string, width: number, indent: string = ''): string[] {
  const paint = mark === '*' ? pc.yellow : mark === '-' ? pc.dim : (plain: string) => plain;
  return fold(text, width - 4 - indent.length).map((part, i) =>
    paint(`${i === 0 ? mark : ' '}   ${indent}${part}`),
  );
}

function itemsOf(state: NodeState): Item[] {
  const { fields, operations, calls, files } = state;
  return [
    { name: 'status', text: statusText(state) },
    ...Object.entries(fields).map(([name, value]) => ({
      name,
      text: `${name} = ${valueText(value, VALUE_ROOM)}`,
    })),
    ...operations.map((record): Item => ({
      sort: 'operations',
      name: `operation ${record.event} ${fieldsText(record.payload)}`,
      text: operationText(record, VALUE_ROOM),
    })),
    ...calls.map((call): Item => ({
      sort: 'calls',
      name: `call ${call.to} ${call.label} ${call.n}`,
      text: callText(call),
    })),
    ...files.map((file): Item => ({ sort: 'files', name: `file ${file}`, text: `file ${file}` })),
  ];
}
