import { describe, expect, test } from 'vitest';
import { checkOperations } from '../../check.ts';
import { versionedKvLabModel } from '../../models/versioned-kv-lab.ts';
import type { VersionedKvOperation, VersionedPutOutput } from './operation.ts';
import { versionedKvModel } from '../../models/versioned-kv.ts';
import { done, pending } from '../../testing/build-history.ts';

type Times = readonly [client: number, call: number, end: number];

/** Builds a get that observed a version, by default with the value `v3` for version 3. */
const get = (
  [client, call, end]: Times,
  version: number,
  value: string = version === 0 ? '' : `v${version}`,
): VersionedKvOperation =>
  done(client, call, end, { op: 'get', key: 'x' }, {
    value,
    version,
    err: version === 0 ? 'ErrNoKey' : 'OK',
  } as const);

const put = (
  [client, call, end]: Times,
  version: number,
  err: VersionedPutOutput['err'] = 'OK',
  value: string = `v${version + 1}`,
): VersionedKvOperation =>
  done(client, call, end, { op: 'put', key: 'x', value, version }, { err });

const open = (client: number, call: number, version: number): VersionedKvOperation =>
  pending(client, call, { op: 'put', key: 'x', value: `v${version + 1}`, version });

/** Builds puts by client 0 that create versions 1 to `count`, one every 10 time units. */
const versions = (count: number): VersionedKvOperation[] =>
  Array.from({ length: count }, (_, index) => put([0, 10 * index, 10 * index + 5], index));

/**
 * Checks a history with the `versioned-kv` model, and returns the explanation of its violation.
 * Returns the verdict instead if the history is legal or needed the general search.
 */
function strict(...history: readonly VersionedKvOperation[]): string {
  const { verdict, steps, violation } = checkOperations(versionedKvModel, history, {
    closedMaybe: true,
  });
  expect(steps).toBe(0);
  return violation?.reason ?? verdict;
}

function lab(...history: readonly VersionedKvOperation[]): string {
  const { verdict, steps, violation } = checkOperations(versionedKvLabModel, history, {
    closedMaybe: true,
  });
  return steps > 0 ? `searched: ${verdict}` : (violation?.reason ?? verdict);
}

describe('single results are illegal', () => {
  test('if they are wrong in every state', () => {
    expect(strict(get([1, 0, 1], 0, 'a'))).toBe(
      'client 1\'s get of key "x" returned ErrNoKey with value "a" and version 0, which is ' +
        'not a valid result',
    );
    expect(strict(put([1, 0, 1], 0, 'ErrNoKey'))).toBe(
      'client 1\'s put at version 0 of key "x" was rejected with ErrNoKey, but ' +
        'a put at version 0 ' +
        'creates the key',
    );
    expect(lab(put([1, 0, 1], 4, 'ErrNoKey'))).toContain('the official tests expect ErrVersion');
  });

  test('if they refer to an unreachable version, however large', () => {
    expect(strict(...versions(1), get([1, 20, 21], 2 ** 40))).toBe(
      'client 1 read version 1099511627776 of key "x", which no client wrote',
    );
    expect(strict(...versions(1), put([1, 20, 21], 2 ** 40))).toBe(
      'client 1\'s put at version 1099511627776 of key "x" succeeded, ' +
        'but no client wrote version ' +
        '1099511627776',
    );
    const refused = [put([1, 20, 21], 2 ** 40, 'ErrVersion'), put([2, 20, 21], -1, 'ErrMaybe')];
    expect(strict(...versions(1), ...refused)).toBe('ok');
  });
});

describe('gets', () => {
  test('may see the version before or after a concurrent put', () => {
    const history = [...versions(1), put([1, 10, 20], 1), get([2, 11, 12], 2), get([3, 13, 14], 2)];
    expect(strict(...history)).toBe('ok');
    expect(strict(...history, get([4, 11, 12], 1))).toBe('ok');
    expect(strict(...history, get([4, 13, 14], 1))).toBe(
      'client 4 read version 1 of key "x" (called at 13) after client 2 had read version 2 ' +
        '(returned at 12)',
    );
  });

  test('must return the value that was written at their version', () => {
    expect(strict(...versions(2), get([1, 20, 21], 2, 'b'))).toBe(
      'client 1 read value "b" at version 2 of key "x", but client 0 wrote "v2"',
    );
    expect(strict(open(0, 0, 0), get([1, 5, 6], 1), get([2, 5, 6], 1, 'b'))).toBe(
      'client 1 read value "v1" at version 1 of key "x", but client 2 read "b" at the same version',
    );
    expect(strict(open(0, 0, 0), get([1, 5, 6], 1, 'b'))).toBe(
      'client 1 read value "b" at version 1 of key "x", but the only put that may have written ' +
        'it, ' +
        'by client 0, had "v1"',
    );
  });

  test('cannot see a version that is written later or never', () => {
    expect(strict(put([0, 5, 6], 0), get([1, 1, 3], 1))).toBe(
      'client 1 read version 1 of key "x" (returned at 3) before the put that wrote version 1, ' +
        'by client 0, was called (at 5)',
    );
    expect(strict(...versions(1), get([1, 6, 7], 2))).toBe(
      'client 1 read version 2 of key "x", which no client wrote',
    );
    expect(strict(...versions(1), put([1, 6, 7], 2), get([1, 8, 9], 3))).toBe(
      'client 1\'s put at version 2 of key "x" succeeded, but no client wrote version 2',
    );
  });

  test.each([versionedKvModel, versionedKvLabModel])(
    'names a rejected put of its value',
    (model) => {
      const history = [...versions(1), put([2, 6, 7], 1, 'ErrVersion'), get([1, 8, 9], 2)];
      const { reason, operations } = checkOperations(model, history, {
        closedMaybe: true,
      }).violation!;
      expect(reason).toContain(
        'client 1 read "v2" of key "x", but client 2\'s put of that value at version 1 ' +
          'returned ErrVersion',
      );
      expect(operations).toContain(1);
    },
  );

  test('names a rejected put of its value, whichever version that put has expected', () => {
    const refused = put([2, 6, 7], 5, 'ErrVersion', 'bad');
    const named = "client 2's put of that value at version 5 returned ErrVersion";
    const other = put([3, 6, 7], 1, 'ErrVersion');

    expect(strict(...versions(1), refused, other, get([1, 8, 9], 2, 'bad'))).toContain(named);
    expect(strict(...versions(1), refused, get([1, 8, 9], 1, 'bad'))).toContain(named);
  });

  test('names a rejected put that would have created an earlier version', () => {
    expect(strict(put([2, 0, 1], 0, 'ErrVersion'), put([1, 6, 7], 1))).toContain(
      "no put at version 0 returned OK or ErrMaybe: client 2's returned ErrVersion",
    );
  });

  test('must find a key that exists', () => {
    expect(strict(...versions(1), get([1, 7, 8], 0))).toBe(
      'client 1 found no key "x" (called at 7) after client 0 had written version 1 ' +
        '(returned at 5)',
    );
    expect(lab(...versions(1), get([1, 7, 8], 0))).toContain('client 1 read "" (version 0) of key');
  });
});

describe('puts', () => {
  test('cannot create the same version twice', () => {
    expect(strict(put([3, 0, 9], 0), put([7, 1, 5], 0, 'OK', 'b'))).toBe(
      'two puts succeeded at version 0 of key "x": by client 3 (called at 0, returned at 9) ' +
        'and client ' +
        '7 ' +
        '(called at 1, returned at 5)',
    );
  });

  test('must take effect in version order', () => {
    expect(strict(put([1, 10, 12], 0), put([2, 5, 8], 1))).toBe(
      'client 2\'s put at version 1 of key "x" succeeded (returned at 8) before ' +
        'the put that wrote ' +
        'version 1, by client 1, was called (at 10)',
    );
  });

  test('may get ErrVersion before or after their version, but not during it', () => {
    const during = (call: number, end: number) =>
      strict(...versions(3), put([1, call, end], 2, 'ErrVersion'));
    expect(during(5, 14)).toBe('ok');
    expect(during(17, 22)).toBe('ok');
    expect(during(16, 18)).toBe(
      'client 1\'s put at version 2 of key "x" was rejected with ErrVersion (called at 16, ' +
        'returned at 18), but the key was at version 2 throughout that call: client 0 had ' +
        'written version 2 (returned at 15), and client 0 wrote version 3 (called at 20)',
    );
    expect(strict(...versions(2), put([1, 16, 18], 2, 'ErrVersion'))).toMatch(
      /returned at 15\), and no other client wrote version 3$/,
    );
    expect(
      strict(...versions(1), open(5, 6, 1), put([1, 7, 8], 1, 'ErrVersion'), get([2, 9, 10], 1)),
    ).toContain('client 2 still read version 1 (called at 9)');
  });

  test('only get ErrVersion from an existing key, in the strict model', () => {
    const early = [put([1, 0, 2], 7, 'ErrVersion'), put([0, 3, 4], 0)];
    expect(strict(...early)).toBe(
      'client 1\'s put at version 7 of key "x" was rejected with ErrVersion (returned at 2) ' +
        'before ' +
        'the put that wrote version 1, by client 0, was called (at 3)',
    );
    expect(lab(...early)).toBe('ok');
    expect(strict(put([1, 0, 2], 7, 'ErrVersion'))).toContain('but no client wrote version 1');
    // The second put specifies version 1 and gets ErrVersion, so the key existed but was not at
    // version 1. An existing key has version 1 or higher, so the key must have reached version 2.
    const first = [put([0, 0, 9], 0), put([1, 1, 8], 1, 'ErrVersion')];
    expect(strict(...first)).toContain(
      'client 1\'s put at version 1 of key "x" was rejected with ErrVersion (called at 1, ' +
        'returned at 8), but the key had not reached a later version yet: no other client ' +
        'wrote version 2',
    );
    expect(lab(...first)).toBe('ok');
    expect(lab(put([1, 0, 2], 0, 'ErrVersion'))).toContain(
      'the key did not exist during that call',
    );
  });

  test('only get ErrNoKey before the key exists', () => {
    const verdictAt = (call: number) => strict(...versions(2), put([1, call, 30], 2, 'ErrNoKey'));
    expect(verdictAt(5)).toBe('ok');
    expect(verdictAt(6)).toBe(
      'client 1\'s put at version 2 of key "x" was rejected with ErrNoKey (called at 6) after ' +
        'client 0 had written version 1 (returned at 5)',
    );
  });
});

describe('puts of unknown effect', () => {
  test('may or may not have written, as determined by the value that was read', () => {
    const either = [put([1, 0, 5], 0, 'ErrMaybe', 'a'), put([2, 0, 5], 0, 'ErrMaybe', 'b')];
    expect(strict(...either, get([3, 6, 7], 1, 'b'), put([3, 8, 9], 1))).toBe('ok');
    // Whichever of the two puts in `either` took effect, the key existed before this get.
    expect(strict(...either, get([3, 6, 7], 0))).toContain(
      'the key did not exist during that call',
    );
    expect(strict(...either, get([3, 6, 7], 1, 'c'))).toContain(
      'but the 2 puts that may have written it had other values',
    );
  });

  test('take effect before they return, or at any time if they are pending', () => {
    const late = [get([2, 6, 7], 0), get([2, 8, 9], 1)];
    expect(strict(open(1, 0, 0), ...late)).toBe('ok');
    expect(strict(put([1, 0, 5], 0, 'ErrMaybe'), ...late)).toBe(
      'client 2 found no key "x" (called at 6) after the last put that may have written ' +
        'version 1, by client 1, had finished (returned at 5), and that version existed, ' +
        'because client 2 read version 1 of key "x"',
    );
    const noOutput = { clientId: 1, call: 0, return: 5, input: put([1, 0, 5], 0).input };
    expect(strict(noOutput, ...late)).toContain('had finished (returned at 5)');
  });

  test('are all named if they only conflict in combination', () => {
    const history = [
      put([0, 0, 5], 0),
      // The key was at version 1 before this put was called. Whether the put succeeded or was
      // rejected, version 2 must therefore exist when it returns at time 18.
      put([1, 10, 18], 1, 'ErrMaybe', 'a'),
      put([2, 8, 40], 1),
      // This put specifies version 2 and is rejected, so the key was at version 1 or 3. Version 3
      // cannot exist before time 22, so the key must still have been at version 1 at time 20.
      put([3, 20, 21], 2, 'ErrVersion'),
      put([4, 22, 50], 2),
    ];
    const { violation } = checkOperations(versionedKvModel, history, { closedMaybe: true });
    expect(violation?.kind).toBe('no place for a transition');
    expect(violation?.operations).toEqual([3, 4, 1, 2]);
    expect(violation?.reason).toBe(
      'key "x" cannot have reached version 3 at any time that fits all of these: ' +
        'version 2 was created between time 8 and time ' +
        '18; ' +
        'client 3\'s put at version 2 of key "x" was rejected with ErrVersion (called at 20, ' +
        'returned at 21); client 4 wrote version 3 (called at 22, returned at 50); ' +
        'client 1\'s put at version 1 of key "x" returned ErrMaybe (called at 10, returned at ' +
        '18); ' +
        'client 2\'s put at version 1 of key "x" succeeded (called at 8, returned at 40)',
    );
  });
});

describe("the lab's gets, which only report the value,", () => {
  test('reveal the version if every value was written at one version', () => {
    const stale = [...versions(2), get([1, 16, 17], 1)];
    expect(lab(...stale)).toBe(
      'client 1 read "v1" (version 1) of key "x" (called at 16) after client 0 had written ' +
        'version 2 (returned at 15)',
    );
    expect(lab(...versions(2), get([1, 16, 17], 7, 'v2'))).toBe('ok');
    expect(lab(...versions(2), get([1, 16, 17], 2, 'c'))).toBe(
      'client 1 read "c" of key "x", which no client wrote',
    );
  });

  test('are left to the general search otherwise', () => {
    const twice = [put([0, 0, 1], 0, 'OK', 'a'), put([0, 2, 3], 1, 'OK', 'a')];
    expect(lab(...twice)).toBe('ok');
    expect(lab(...twice, get([1, 4, 5], 2, 'a'))).toBe('searched: ok');
    expect(lab(put([0, 0, 1], 0, 'OK', ''), get([1, 4, 5], 0))).toBe('searched: ok');
  });
});

test('pending puts are only in the linearization if they are needed', () => {
  const history = [open(1, 0, 0), open(2, 0, 0), get([3, 2, 3], 1), put([3, 4, 5], 1, 'ErrMaybe')];
  const { linearization } = checkOperations(versionedKvModel, history, { closedMaybe: true });
  expect(linearization).toEqual([[expect.any(Number), 2, 3]]);
});
