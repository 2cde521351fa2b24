import { expect, test } from 'vitest';
import { Streams } from '../../../sim/index.ts';
import { Falsifier, LIE_KINDS, type LieKind, type Reseal } from './falsify.ts';

interface Message {
  readonly term: number;
  readonly isFinal: boolean;
  readonly proof: { readonly votes: readonly string[] };
}

const OLD: Message = { term: 70, isFinal: false, proof: { votes: ['old'] } };
const HONEST: Message = { term: 3, isFinal: true, proof: { votes: ['a', 'b'] } };

/** Returns 200 lies that are derived from `HONEST`, by a liar that has seen `OLD`. */
function liesOf(kind: LieKind, reseal: Reseal = (changed) => changed): Message[] {
  const falsifier = new Falsifier();
  const random = new Streams('1').stream('lies');
  falsifier.remember('vote', OLD);
  falsifier.remember('other', { proof: { unrelated: 1 } });
  const message = { type: 'vote', value: HONEST };
  return Array.from({ length: 200 }, () => falsifier.falsify(kind, message, random, reseal))
    .filter((lie) => lie !== undefined)
    .map(({ value }) => value as Message);
}

test.each(LIE_KINDS)('%s changes a copy of the message, and keeps its types', (kind) => {
  const before = JSON.stringify(HONEST);
  const lies = liesOf(kind);

  expect(lies.length).toBeGreaterThan(100);
  expect(lies).not.toContainEqual(HONEST);
  expect(JSON.stringify(HONEST)).toBe(before);
  for (const { term, isFinal, proof } of lies) {
    expect([typeof term, typeof isFinal]).toEqual(['number', 'boolean']);
    expect(proof.votes.filter((vote) => typeof vote !== 'string')).toEqual([]);
  }
});

test.each([
  ['alter', { term: 2 }],
  ['alter', { term: 4 }],
  ['alter', { term: OLD.term }],
  ['alter', { isFinal: false }],
  ['alter', { proof: { votes: ['a', 'old'] } }],
  ['substitute', { proof: OLD.proof }],
  ['rearrange', { proof: { votes: ['b'] } }],
  ['rearrange', { proof: { votes: ['b', 'a'] } }],
  ['rearrange', { proof: { votes: ['a', 'a'] } }],
  ['rearrange', { proof: { votes: ['old', 'a', 'b'] } }],
  ['replay', OLD],
] as const)('%s produces the change %j', (kind, change) => {
  expect(liesOf(kind)).toContainEqual({ ...HONEST, ...change });
});

test.each([
  ['distort', { ...HONEST, term: 3.5 }],
  ['distort', { ...HONEST, term: -1 }],
  ['distort', { ...HONEST, term: Number.MAX_SAFE_INTEGER }],
  ['retype', { ...HONEST, term: '3' }],
  ['retype', { ...HONEST, proof: null }],
  ['retype', null],
  ['omit', { term: 3, isFinal: true, proof: {} }],
] as const)('%s produces the malformed message %j', (kind, message) => {
  expect(liesOf(kind)).toContainEqual(message);
});

test('most lies reseal every object around the change, and the others reseal none', () => {
  const lies = liesOf('rearrange', (changed) => ({ ...changed, isResealed: true }));
  const resealed = lies.filter((lie) => 'isResealed' in lie);

  expect(lies.filter(({ proof }) => 'isResealed' in proof)).toEqual(resealed);
  expect(resealed.length).toBeGreaterThan(lies.length / 2);
  expect(resealed.length).toBeLessThan(lies.length);
});

test.each(LIE_KINDS)('%s leaves a message without content alone', (kind) => {
  const random = new Streams('1').stream('lies');
  const message = { type: 'ping', value: undefined };

  expect(new Falsifier().falsify(kind, message, random, (changed) => changed)).toBeUndefined();
});
