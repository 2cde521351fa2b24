/**
 * Records what the layers of a node do without a message: their calls of each other, and the data
 * that their `view()` shows. Only a traced run records them, and they change no digest.
 */
import type { TraceRecord, World } from '../../../sim/index.ts';
import { pack } from '../../../sim/network/payload.ts';
import { nameText, valueText } from '../../common/value-text.ts';

const LAYER_CALL = 'layer call';
const VIEW_CHANGE = 'view change';

/** An item of a `view()`, such as a key or a task, before and after one step. */
export interface ViewedItem {
  /** The noun for the item, such as `key`. A failure's subject names the item under this noun. */
  readonly kind: string;
  readonly id: string | number;
  /**
   * A record, or a phrase that starts with the item's status, such as `running on w1`. Undefined
   * while the item does not exist.
   */
  readonly before: unknown;
  readonly after: unknown;
}

/** A call into or out of the code under test, such as a lock's call of its clerk. */
export interface LayerCall {
  readonly name: string;
  readonly args?: unknown;
  readonly result?: unknown;
  /** Pairs the start of a call with its return. Undefined if the call has only one record. */
  readonly id?: string;
  /** True for the record of a call's start. Default: false. */
  readonly isStart?: boolean;
  /**
   * Names the log entry that the call has started, applied or returned, in the same way for all
   * replicas.
   */
  readonly entry?: string | undefined;
  /** The index at which a state machine applies `args`. Undefined for any other call. */
  readonly index?: number | undefined;
  /** The items that the call names or changes. Undefined if the code has no `view()`. */
  readonly items?: readonly ViewedItem[] | undefined;
  /** True if `items` has every key, so that any other one is absent. Default: false. */
  readonly hasAllKeys?: boolean;
  /** The part of the data to which the call's key belongs, such as `{ shard: 5 }`. */
  readonly place?: Readonly<Record<string, number>> | undefined;
  /**
   * True for a call that every request makes. A timeline has it only if the failure is about it.
   */
  readonly isRoutine?: boolean;
}

/** Adds a call to the trace, if there is one. */
export function traceLayerCall({ kernel }: World, node: string, describe: () => LayerCall): void {
  if (!kernel.isTraced) return;
  const call = describe();
  const text = layerCallText(call, valueText);
  kernel.addTraceRecord({ kind: 'log', node, label: LAYER_CALL, text, payload: copyOf(call) });
}

/**
 * Adds the start of a call to the trace, and returns a function that adds its result.
 * @param call the name and the arguments, which are only read in a traced run
 */
export function traceCallStart(
  world: World,
  node: string,
  call: LayerCall,
): (outcome: Pick<LayerCall, 'result' | 'entry'>) => void {
  if (!world.kernel.isTraced) return () => {};
  const count = (startCounts.get(world) ?? 0) + 1;
  startCounts.set(world, count);
  const own = { ...call, id: String(count) };
  traceLayerCall(world, node, () => ({ ...own, isStart: true }));
  return (outcome) => traceLayerCall(world, node, () => ({ ...own, ...outcome }));
}

const startCounts = new WeakMap<World, number>();

/**
 * Adds a call to the trace when its result is known. Returns the same promise, so that the caller
 * resumes exactly as it does without a trace.
 */
export function tracedResult<T>(
  world: World,
  node: string,
  call: LayerCall,
  promise: Promise<T>,
): Promise<T> {
  return withResult(promise, (result) => traceLayerCall(world, node, () => ({ ...call, result })));
}

/**
 * Like {@link tracedResult}, but the trace also has the start, for a call that may never return.
 */
export function tracedCall<T>(
  world: World,
  node: string,
  call: LayerCall,
  start: () => Promise<T>,
): Promise<T> {
  const end = traceCallStart(world, node, call);
  return withResult(start(), (result) => end({ result }));
}

function withResult<T>(promise: Promise<T>, trace: (result: T) => void): Promise<T> {
  // This handles a rejection, so it must also happen in a run without a trace.
  void Promise.resolve(promise).then(trace, () => {});
  return promise;
}

/**
 * Returns the result of a node's `view()`. An async view has none, and its rejection must not fail
 * a traced run that passes without a trace.
 */
export function viewOf<T>(node: { view?(): T }): T | undefined {
  // The rest of an async method would run in another node's event.
  if (node.view?.constructor.name === 'AsyncFunction') return undefined;
  const view = node.view?.();
  if (!(view instanceof Promise)) return view;
  view.catch(() => {});
  return undefined;
}

/** Says of a world that its trace has read a view, or must read none. */
const viewReads = new WeakMap<World, 'read' | 'hidden'>();

/** Keeps a world's trace from reading any view. */
export function hideViews(world: World): void {
  viewReads.set(world, 'hidden');
}

/** Returns true if a world's trace has tried to read a view. */
export function hasReadViews(world: World): boolean {
  return viewReads.get(world) === 'read';
}

/**
 * Reads a view for the trace. As in the function of a log line, a call of `env` that would change
 * the run throws instead. Returns undefined if `read` throws.
 */
export function tryView<T>(world: World, read: () => T): T | undefined {
  if (viewReads.get(world) === 'hidden') return undefined;
  viewReads.set(world, 'read');
  const { kernel } = world;
  const { isLogging } = kernel;
  kernel.isLogging = true;
  try {
    return kernel.inspect(read);
  } catch {
    return undefined;
  } finally {
    kernel.isLogging = isLogging;
  }
}

/** Adds the items that the current event has changed in a node's view to the trace. */
export function traceViewChange(
  { kernel }: World,
  node: string,
  items: readonly ViewedItem[],
): void {
  if (items.length === 0) return;
  const texts = items.slice(0, ITEMS_IN_TEXT).map((item) => itemText(item, valueText));
  const text = texts.join(', ') + (items.length > ITEMS_IN_TEXT ? ', …' : '');
  kernel.addTraceRecord({ kind: 'log', node, label: VIEW_CHANGE, text, payload: items });
}

const ITEMS_IN_TEXT = 3;

/** Returns undefined if the record is not from {@link traceLayerCall}. */
export function layerCallOf({ kind, label, payload }: TraceRecord): LayerCall | undefined {
  return kind === 'log' && label === LAYER_CALL ? (payload as LayerCall) : undefined;
}

/** Returns undefined if the record is not from {@link traceViewChange}. */
export function viewChangeOf({ kind, label, payload }: TraceRecord): ViewedItem[] | undefined {
  return kind === 'log' && label === VIEW_CHANGE ? (payload as ViewedItem[]) : undefined;
}

/** Returns true for a record for which a `view()` has been read. */
export function showsView(record: TraceRecord): boolean {
  return (viewChangeOf(record) ?? layerCallOf(record)?.items) !== undefined;
}

type Quote = (value: unknown) => string;

/** @param quoteResult formats the result. Default: `quote` */
export function layerCallText(
  { name, args, result, id, isStart, index }: LayerCall,
  quote: Quote,
  quoteResult: Quote = quote,
): string {
  const call = args === undefined ? name : `${name} ${quote(args)}`;
  if (isStart === true) return `${call} is called`;
  const start = index === undefined ? call : `${call} at index ${index}`;
  if (result === undefined) return id === undefined ? start : `${start} returns`;
  return `${start}${index === undefined ? '' : ':'} returns ${quoteResult(result)}`;
}

/** Words an item, as in `key k1 absent -> {value:a version:1}` or `shard 2 stays frozen`. */
export function itemText({ kind, id, before, after }: ViewedItem, quote: Quote): string {
  const [old, value] = [before, after].map((one) =>
    typeof one === 'string' ? one : one === undefined ? 'absent' : quote(one),
  );
  const name = `${kind} ${nameText(String(id))}`;
  return isUnchanged({ before, after }) ? `${name} stays ${value}` : `${name} ${old} -> ${value}`;
}

export function isUnchanged({ before, after }: Pick<ViewedItem, 'before' | 'after'>): boolean {
  return before === after || JSON.stringify(before) === JSON.stringify(after);
}

/** Copies a call, because the code may change its values later. */
function copyOf(call: LayerCall): unknown {
  try {
    return pack(call).value;
  } catch {
    // The user's code may pass a value that is not plain data, which must not fail a traced run.
    return { ...call, args: undefined, result: undefined, items: undefined };
  }
}
