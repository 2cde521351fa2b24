/**
 * Formats values for all reports and pages, in one notation: `{key:k1 versions:[1 2] note:"a b"}`.
 * A long value loses only whole items, and the gap is marked, so that parts of two items never look
 * like one.
 */
import { decoded, isComposite, Sized } from './decoded.ts';
import { classOf, types, UNREADABLE } from './introspection.ts';

/** Rates how relevant a field or an element is to a failure. Abbreviation keeps the highest. */
export type Weigh = (name: string, value: unknown) => number;

/** Stands in a trace for an element of a long list whose value was not recorded. */
export const OMITTED_ELEMENT = '…';

/** A string that equals one of these words needs quotes, or it would look like another type. */
const KEYWORDS = 'true|false|null|none|nil|undefined|function|NaN|Infinity|Promise|Proxy';

/** Matches a string that can be printed without quotes. */
const WORD = new RegExp(String.raw`^(?!(${KEYWORDS})$)[a-z/][\w./:@#+-]*$`, 'i');

/** A value of this length is never abbreviated. */
const ROOM_MIN = 18;

/** The default number of characters for a value in a message, and the limit in a recording. */
const ROOM = 110;

/** A longer string is shown by its size. */
const STRING_MAX = 2000;

/** A recording has this many characters of a string. */
const RECORDED_STRING_MAX = 80;

/** In a recording, a value nested this deeply is shown whole if it is short, or else elided. */
const RECORDED_DEPTH_MAX = 3;

/** Only this many of a list's last elements, or of an object's first fields, can be shown. */
const ITEMS_MAX = 200;
const RECORDED_ITEMS_MAX = 30;

/**
 * Formats a value in about `room` characters.
 * @param weigh selects the parts that are kept. Default: short fields, and the end of a list
 */
export function valueText(value: unknown, room: number = ROOM, weigh?: Weigh): string {
  const formatter = new Formatter(false, weigh);
  const text = formatter.text(value, room, 0);
  return formatter.hasPromise ? `${text} (a Promise needs await to give its value)` : text;
}

/** Switches the strings in a value's text to single quotes if they contain double quotes. */
export function withoutEscapes(text: string): string {
  if (!text.includes('\\"')) return text;
  return text.replaceAll(/"((?:[^"\\]|\\.)*)"/g, (whole, content: string) =>
    content.includes('\\"') && !/'|\\\\/.test(content)
      ? `'${content.replaceAll('\\"', '"')}'`
      : whole,
  );
}

/** Formats the name of a field or a file. It gets quotes if it could be misread without them. */
export function nameText(name: string): string {
  return /^[^\s"{}[\]=\p{C}]+$/u.test(name) ? name : JSON.stringify(name);
}

/** Formats a value that is stored as JSON. Any other string is returned unchanged. */
export function jsonText(json: string, room: number = ROOM): string {
  const data = /^[[{]/.test(json) ? decoded(json) : json;
  return isComposite(data) ? valueText(data, room) : json;
}

/**
 * Formats the fields of an object as named values, such as `get key=k0 versions=[1 2]`, in about
 * `room` characters. The field `op` is shown without its name, and an unset field as `none`. An
 * array or a primitive is formatted by {@link valueText}.
 */
export function fieldsText(value: unknown, room: number = Infinity): string {
  if (!isComposite(value) || Array.isArray(value)) return valueText(value, room);
  let text = '';
  for (const [name, item] of Object.entries(value)) {
    if (text.length > room) return `${text}…`;
    const isName = name === 'op' && typeof item === 'string';
    text += isName
      ? `${item} `
      : `${name}=${item === undefined ? 'none' : valueText(item, room - text.length)} `;
  }
  return text.trimEnd();
}

/** Formats the input of an operation like a request, such as `put {key:x}`. */
export function callText(input: unknown, quote: (value: unknown) => string = valueText): string {
  const op = operationName(input);
  if (op === undefined) return quote(input);
  const { op: _, ...args } = input as Record<string, unknown>;
  return Object.keys(args).length === 0 ? op : `${op} ${quote(args)}`;
}

/** Returns the field `op` of an operation's input, if that is a string. */
export function operationName(input: unknown): string | undefined {
  return isComposite(input) && typeof input['op'] === 'string' ? input['op'] : undefined;
}

/** Wraps text that is already formatted, so that it is printed as it is, without quotes. */
export class Verbatim {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** The text of a value in a recording. */
export interface ValueCapture {
  readonly text: string;
  /** False if the text leaves out a part. */
  readonly isWhole: boolean;
  /** True if the value has a method, which suggests a component such as a peer, and not data. */
  readonly hasMethod: boolean;
}

/**
 * Formats a value of running code, without calling a getter, a proxy's trap or `toString`. Strings
 * keep their quotes so that texts can be compared. {@link capturedText} removes needless ones.
 */
export function captureValue(value: unknown): ValueCapture {
  const formatter = new Formatter(true);
  const text = formatter.text(value, ROOM, 0);
  return { text, isWhole: formatter.isWhole, hasMethod: formatter.hasMethod };
}

/**
 * Returns the text of a recorded value as a report prints it. Go's recorder, and recordings from
 * before version 0.8.0, put a comma between items and a space after a colon.
 */
export function capturedText(text: string): string {
  return text.replaceAll(/"((?:[^"\\]|\\.)*)"|[,:] /g, (match, content?: string) => {
    if (content === undefined) return match === ', ' ? ' ' : ':';
    return WORD.test(content) ? content : match;
  });
}

/**
 * Keeps one contiguous part of a value's text, for a value that is known only by that text.
 * @param focus a position that the part should contain
 */
export function shortenedText(text: string, max: number, focus: number): string {
  if (text.length <= max) return text;
  const half = Math.floor(max / 2);
  const start = Math.max(0, Math.min(text.length - max, focus - half));
  // An item, a number or a word that is cut off would read as another one.
  let part = text.slice(start, start + max);
  if (start > 0) part = part.replace(/^(.{0,16}?(?= [[{])|.{0,16}?(?= )|\w{1,12}\b)/, '');
  if (start + max < text.length) part = part.replace(/((?<= )\S{0,20}|\b\w{1,12})$/, '');
  // Without its bracket, a value that is cut off would seem to contain the values that follow it.
  const end = start === 0 ? `…${/[\]}]$/.exec(text)?.[0] ?? ''}` : '…';
  return `${start > 0 ? '…' : ''}${part}${start + max < text.length ? end : ''}`;
}

/** A list, object, map or set. Its items are read only when they are needed. */
interface Items {
  readonly open: string;
  readonly length: number;
  /** False if only the first `length` items can be read. */
  readonly isComplete: boolean;
  label(position: number): string;
  item(position: number): unknown;
}

class Formatter {
  isWhole = true;
  hasMethod = false;
  hasPromise = false;
  private readonly isRecording: boolean;
  private readonly weigh: Weigh | undefined;

  constructor(isRecording: boolean, weigh?: Weigh) {
    this.isRecording = isRecording;
    this.weigh = weigh;
  }

  text(value: unknown, room: number, depth: number): string {
    const whole = this.wholeText(value, Math.max(room, ROOM_MIN));
    if (whole !== undefined) return whole;
    this.isWhole = false;
    if (typeof value === 'string') return this.longStringText(value, Math.max(room, ROOM_MIN));
    const items = this.itemsOf(value as object);
    if (typeof items === 'string') return items;
    const left = this.isRecording && depth >= RECORDED_DEPTH_MAX ? 0 : room;
    return items.open === '['
      ? this.listText(items, left, depth + 1)
      : this.objectText(items, left, depth + 1);
  }

  /** Returns undefined if the text of a string, list or object would be longer than `room`. */
  private wholeText(value: unknown, room: number): string | undefined {
    if (typeof value === 'string') return this.stringText(value, room);
    if (typeof value !== 'object' || value === null) return this.scalarText(value);
    const items = this.itemsOf(value);
    if (typeof items === 'string') return items;
    if (!items.isComplete) return undefined;
    let text = items.open;
    for (let i = 0; i < items.length; i++) {
      text += (i === 0 ? '' : ' ') + items.label(i);
      const left = room - text.length - 1;
      const own = left < 0 ? undefined : this.wholeText(items.item(i), left);
      if (own === undefined) return undefined;
      text += own;
    }
    return text.length < room ? text + (items.open === '[' ? ']' : '}') : undefined;
  }

  private scalarText(value: unknown): string {
    if (typeof value === 'function') return this.partial('function');
    if (value === UNREADABLE) return this.partial('?');
    if (Object.is(value, -0)) return '-0';
    return typeof value === 'bigint' ? `${value}n` : String(value);
  }

  private stringText(text: string, room: number): string | undefined {
    if (this.isRecording)
      return text.length > Math.min(room, RECORDED_STRING_MAX) ? undefined : JSON.stringify(text);
    // Programs in other languages send binary data as strings.
    if (text.length > STRING_MAX || text.includes('\0')) return `<${text.length} bytes>`;
    if (text.length > room) return undefined;
    return WORD.test(text) ? text : JSON.stringify(text);
  }

  /** Keeps the end of a long string, where appends show. JSON keeps its start, or is decoded. */
  private longStringText(text: string, room: number): string {
    const isJson = /^[[{]/.test(text);
    if (this.isRecording) {
      // Decoding every saved state would be slow. The length tells two similar strings apart.
      const length = Math.min(room, RECORDED_STRING_MAX);
      const part = isJson ? `${text.slice(0, length)}…` : `…${text.slice(-length)}`;
      return `${JSON.stringify(part)} (${text.length} characters)`;
    }
    const data = isJson ? decoded(text) : text;
    return isComposite(data)
      ? this.text(data, room, 0)
      : `…${JSON.stringify(text.slice(3 - room))}`;
  }

  /** Shows the last of the most relevant elements, preceded by as many as fit unabbreviated. */
  private listText(list: Items, room: number, depth: number): string {
    const { length } = list;
    const weights = Array.from({ length: this.weigh ? Math.min(length, ITEMS_MAX) : 1 }, (_, i) =>
      this.weightOf('', list.item(length - 1 - i)),
    );
    const after = weights.indexOf(Math.max(...weights));
    const end = after === 0 ? '' : ` …${after} more`;
    const texts: string[] = [];
    let [first, left] = [length - after, room - `[…${length} more ${end}]`.length];
    while (first > 0 && left > 0) {
      const item = list.item(first - 1);
      const text = texts.length > 0 ? this.wholeText(item, left) : this.text(item, left, depth);
      if (text === undefined || text.length > left || text === '{…}') break;
      // Skip an abbreviated inner list, such as `[…3 more 7]`, whose items cannot be identified.
      if (this.weigh !== undefined && Array.isArray(item) && /^\[(…|\d+ items?\])/.test(text))
        break;
      texts.unshift(text);
      left -= text.length + 1;
      first--;
    }
    if (texts.length === 0) return `[${length} ${length === 1 ? 'item' : 'items'}]`;
    return `[${first > 0 ? `…${first} more ` : ''}${texts.join(' ')}${end}]`;
  }

  /** Gives room to the fields with the most weight, then to the short ones, then to the rest. */
  private objectText(object: Items, room: number, depth: number): string {
    let left = room - `${object.open} …}`.length;
    const fields = Array.from({ length: Math.min(object.length, ITEMS_MAX) }, (_, i) => {
      const [label, item] = [object.label(i), object.item(i)];
      const short = this.wholeText(item, ROOM_MIN);
      const shortLength = short === undefined ? 0 : `${label}${short} `.length;
      const weight = this.weightOf(label.slice(0, -1), item);
      return { label, item, weight, short, shortLength, text: '' };
    });
    const inOrder = fields.toSorted(
      (a, b) =>
        Math.sign(b.weight) - Math.sign(a.weight) ||
        Math.sign(b.shortLength) - Math.sign(a.shortLength),
    );
    let wanted = fields.reduce((sum, { shortLength }) => sum + shortLength, 0);
    for (const field of inOrder) {
      // A long field leaves up to a third of the room to the short ones that follow it.
      wanted -= field.shortLength;
      const own = left - field.label.length - Math.min(wanted, left / 3);
      if (own <= 0 && field.short === undefined) continue;
      const text = field.short ?? this.text(field.item, own, depth);
      if (field.label.length + text.length > left) continue;
      field.text = field.label + text;
      left -= field.text.length + 1;
    }
    const shown = fields.map(({ text }) => text).filter(Boolean);
    const isAll = object.isComplete && shown.length === object.length;
    return `${object.open}${[...shown, ...(isAll ? [] : ['…'])].join(' ')}}`;
  }

  /** Returns an object's items, or its final text if it has none to show, as for a Promise. */
  private itemsOf(object: object): Items | string {
    if (types.isProxy(object)) return this.partial('Proxy');
    if (ArrayBuffer.isView(object) && !this.isRecording) return `<${object.byteLength} bytes>`;
    if (Array.isArray(object)) {
      const item = (i: number): unknown => this.read(object, i);
      return { open: '[', length: object.length, isComplete: true, label: () => '', item };
    }
    if (types.isMap(object) || types.isSet(object)) return this.entriesOf(object);
    const prototype = Object.getPrototypeOf(object) as object | null;
    if (prototype === Verbatim.prototype) return (object as Verbatim).text;
    if (prototype === Sized.prototype) return `<${(object as Sized).bytes} bytes>`;
    if (types.isPromise(object) && !this.isRecording) {
      this.hasPromise = true;
      return this.partial('Promise');
    }
    // An object such as an error or a date keeps its content in no field that could be listed.
    const isInstance = prototype !== Object.prototype && prototype !== null;
    const isOpaque = this.isRecording || Error.isError(object) || Object.keys(object).length === 0;
    if (isInstance && isOpaque) {
      const message = Error.isError(object) ? this.read(object, 'message') : undefined;
      const content = typeof message === 'string' ? this.text(message, ROOM, 0) : '{…}';
      return this.partial(`${classOf(prototype)} ${content}`);
    }
    const keys = this.isRecording ? firstKeysOf(object) : Object.keys(object);
    return {
      open: '{',
      length: keys.length,
      isComplete: !this.isRecording || keys.length <= RECORDED_ITEMS_MAX,
      label: (i) => `${nameText(keys[i]!)}:`,
      item: (i) => this.read(object, keys[i]!),
    };
  }

  private entriesOf(collection: Map<unknown, unknown> | Set<unknown>): Items {
    const isMap = types.isMap(collection);
    const all = (isMap ? Map : Set).prototype.entries.call(collection as never);
    const max = this.isRecording ? RECORDED_ITEMS_MAX : ITEMS_MAX;
    const entries: [unknown, unknown][] = [];
    for (const entry of all) if (entries.push(entry) > max) break;
    return {
      open: isMap ? 'Map {' : 'Set {',
      length: entries.length,
      isComplete: entries.length <= max,
      label: (i) => (isMap ? `${this.keyText(entries[i]![0])}:` : ''),
      item: (i) => entries[i]![1],
    };
  }

  private keyText(key: unknown): string {
    if (!types.isProxy(key) && key instanceof Verbatim) return key.text;
    return Object(key) === key ? this.partial('{…}') : this.text(key, ROOM_MIN, 0);
  }

  private read(object: object, key: string | number): unknown {
    const property = Object.getOwnPropertyDescriptor(object, key);
    this.hasMethod ||= typeof key === 'string' && typeof property?.value === 'function';
    return property?.get ? UNREADABLE : property?.value;
  }

  private weightOf(name: string, value: unknown): number {
    return this.weigh?.(name, value) ?? 0;
  }

  private partial(text: string): string {
    this.isWhole = false;
    return text;
  }
}

const firstKeys = new WeakMap<object, readonly string[]>();

/** Returns an object's first keys. They are cached, because listing a large object is slow. */
function firstKeysOf(object: object): readonly string[] {
  const known = firstKeys.get(object);
  if (known?.every((key) => Object.hasOwn(object, key))) return known;
  const keys = Object.keys(object);
  if (keys.length <= RECORDED_ITEMS_MAX) return keys;
  firstKeys.set(object, keys.slice(0, RECORDED_ITEMS_MAX + 1));
  return firstKeys.get(object)!;
}
