/**
 * Derives a false message from an honest one, without knowing the protocol. A well-formed lie keeps
 * the type of every value, and mostly uses values that the same field has had in other messages, so
 * that it is plausible. A malformed lie contains a value that no correct node would send.
 */
import type { Random } from '../../../sim/index.ts';

/**
 * The ways to falsify a message so that it stays well-formed.
 * - `alter`: change one number, string or boolean, at any depth.
 * - `substitute`: replace one nested object or list with an earlier one from the same field.
 * - `rearrange`: drop, repeat or reorder items of one list, or insert an earlier item.
 * - `replay`: send an earlier message of the same type instead.
 */
export const LIE_KINDS = ['alter', 'substitute', 'rearrange', 'replay'] as const;

/**
 * The ways to make a message malformed.
 * - `distort`: replace one number with a fraction, a negative number or a huge number.
 * - `retype`: replace one value, or the whole message, with null or a value of another type.
 * - `omit`: remove one field of an object.
 */
export const MALFORMED_KINDS = ['distort', 'retype', 'omit'] as const;

export type LieKind = (typeof LIE_KINDS | typeof MALFORMED_KINDS)[number];

/**
 * Repairs an object that contains a change, for example by signing it again or by recomputing its
 * hash. It must use only what the liar could use, and return other objects unchanged.
 */
export type Reseal = (changed: object, original: object) => object;

/** A false message, and a description of how it differs from the honest one. */
export interface Falsehood {
  readonly value: unknown;
  readonly change: string;
}

type Path = readonly (string | number)[];

interface Place {
  readonly path: Path;
  /** The message type and the path without list positions, such as `vote.proofs[].term`. */
  readonly field: string;
  readonly value: unknown;
}

/** The number of values that are remembered per field. */
const REMEMBERED = 32;

/** Remembers the messages that the liars have seen, and derives lies from them. */
export class Falsifier {
  private readonly seen = new Map<string, unknown[]>();
  /** The last message of each type, as JSON. */
  private readonly last = new Map<string, string | undefined>();

  /** Adds a message that a liar has sent or received. It must not be modified afterwards. */
  remember(type: string, message: unknown): void {
    // Skip the copies of a multicast, which would crowd out the older values.
    const json = JSON.stringify(message);
    if (json === this.last.get(type)) return;
    this.last.set(type, json);
    for (const { field, value } of placesIn(message, type)) {
      const pool = poolOf(field, value);
      const values = this.seen.get(pool) ?? [];
      this.seen.set(pool, values);
      if (typeof value !== 'object' && values.includes(value)) continue;
      // Keep the oldest values as well as the latest, because both make good replays.
      if (values.push(value) > REMEMBERED) values.splice(REMEMBERED / 4, 1);
    }
  }

  /**
   * Returns a false version of a message, or undefined if this kind of lie cannot change it. Some
   * lies are not resealed, so that they expose a receiver that does not verify signatures.
   */
  falsify(
    kind: LieKind,
    { type, value: message }: { readonly type: string; readonly value: unknown },
    random: Random,
    reseal: Reseal,
  ): Falsehood | undefined {
    const places = placesIn(message, type).filter((place) => appliesTo(kind, place));
    if (places.length === 0) return undefined;
    // Choose the field first, so that a long list does not attract all lies.
    const field = random.pick([...new Set(places.map((place) => place.field))]);
    const place = random.pick(places.filter((one) => one.field === field));
    const honest = JSON.stringify(place.value);
    const candidates = this.replacements(kind, place, random).filter(
      (value) => JSON.stringify(value) !== honest,
    );
    if (candidates.length === 0) return undefined;
    const replacement = random.pick(candidates);
    const where = place.path.join('.') || 'the message';
    const repair: Reseal = random.chance(1, 5) ? (changed): object => changed : reseal;
    return {
      value: replaceAt(message, place.path, replacement, repair),
      change: `${where} is ${abbreviated(replacement)} instead of ${abbreviated(place.value)}`,
    };
  }

  private replacements(kind: LieKind, { field, value }: Place, random: Random): unknown[] {
    if (kind === 'omit') return [undefined];
    if (kind === 'distort') return distorted(value as number);
    if (kind === 'retype') return retyped(value);
    const earlier = this.seen.get(poolOf(field, value)) ?? [];
    if (kind === 'rearrange') {
      const list = value as unknown[];
      return rearranged(list, this.seen.get(poolOf(`${field}[]`, list[0] ?? {})) ?? [], random);
    }
    const alike = earlier.filter((other) => isAlike(other, value));
    if (kind !== 'alter') return alike;
    const known = random.shuffle(alike.filter((other) => other !== value)).slice(0, 3);
    if (typeof value === 'boolean') return [!value];
    if (typeof value === 'string') return [...known, `${value}x`, ''];
    const number = value as number;
    const lower = number >= 1 ? [number - 1] : [];
    return [...known, ...lower, number + 1, 0, number + random.pick([2, 10, 1000])];
  }
}

/**
 * Returns the name under which a field's values are remembered. A number or string can come from
 * any field of the same name. An object or list must come from the same place in the same type of
 * message, because it could have another shape elsewhere.
 */
function poolOf(field: string, value: unknown): string {
  return typeof value === 'object' ? field : `${typeof value} ${field.split('.').at(-1)}`;
}

function appliesTo(kind: LieKind, { path, value }: Place): boolean {
  if (kind === 'distort') return typeof value === 'number';
  if (kind === 'retype') return value !== undefined;
  if (kind === 'omit') return typeof path.at(-1) === 'string';
  if (kind === 'replay') return path.length === 0;
  if (kind === 'rearrange') return Array.isArray(value);
  if (kind === 'substitute') return path.length > 0 && typeof value === 'object';
  return ['number', 'string', 'boolean'].includes(typeof value);
}

/** Returns true if two values have the same type. `null` may take the place of an object. */
function isAlike(a: unknown, b: unknown): boolean {
  return typeof a === typeof b && Array.isArray(a) === Array.isArray(b);
}

/** Returns numbers that pass a comparison such as `number > 0`, but break indexes and counters. */
function distorted(number: number): number[] {
  return [number + 0.5, number - 0.5, -1, -number - 2, 2 ** 32, Number.MAX_SAFE_INTEGER, 1e300];
}

/** Returns values of other types, including those that JavaScript converts back to `value`. */
function retyped(value: unknown): unknown[] {
  const others = [1, true, JSON.stringify(value), [value], [], {}];
  return [null, ...others.filter((other) => value === null || !isAlike(other, value))];
}

function rearranged(list: unknown[], earlier: readonly unknown[], random: Random): unknown[][] {
  const to = random.below(list.length + 1);
  const inserted = earlier.length === 0 ? [] : [list.toSpliced(to, 0, random.pick(earlier))];
  if (list.length === 0) return inserted;
  const at = random.below(list.length);
  const item = list[at];
  return [
    ...inserted,
    list.toSpliced(at, 1),
    list.slice(0, at),
    list.toSpliced(to, 0, item),
    list.with(random.below(list.length), item),
    list.map(() => item),
    random.shuffle(list),
  ];
}

function placesIn(value: unknown, field: string, path: Path = [], places: Place[] = []): Place[] {
  places.push({ path, field, value });
  if (Array.isArray(value)) {
    for (const [i, item] of value.entries()) placesIn(item, `${field}[]`, [...path, i], places);
  } else if (typeof value === 'object' && value !== null && !(value instanceof Uint8Array)) {
    for (const [key, item] of Object.entries(value))
      placesIn(item, `${field}.${key}`, [...path, key], places);
  }
  return places;
}

/** Returns a copy with one value replaced. Each object around it is resealed, innermost first. */
function replaceAt(value: unknown, path: Path, replacement: unknown, reseal: Reseal): unknown {
  const [step, ...rest] = path;
  if (step === undefined) return replacement;
  const original = value as Readonly<Record<string | number, unknown>>;
  const inner = replaceAt(original[step], rest, replacement, reseal);
  if (Array.isArray(value)) return value.with(step as number, inner);
  const changed = { ...original, [step]: inner };
  if (inner === undefined) delete changed[step];
  return reseal(changed, original);
}

function abbreviated(value: unknown): string {
  const text = JSON.stringify(value) ?? 'missing';
  return text.length > 80 ? `${text.slice(0, 79)}…` : text;
}
