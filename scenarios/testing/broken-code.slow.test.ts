import { expect, test } from 'vitest';
import { makeLock } from '../../kvsrv/index.ts';
import { packs } from '../catalogue.ts';
import { Registry } from '../../framework/pack/registry.ts';
import { findDiscrepancies, type BrokenCase } from './broken-code.ts';

const registry = new Registry(packs);
const layers = registry.bug('LK1').layers!;
const right: BrokenCase = {
  broken: 'a lock that takes ErrMaybe for success',
  scenario: 'lock/chaos',
  layers,
  check: 'mutual exclusion',
  seeds: 40,
};

test.each<[string, Partial<BrokenCase>, RegExp[]]>([
  ['a correct claim has no discrepancies', {}, []],
  [
    'code that does not fail is reported',
    { layers: { makeLock } },
    [/^the deliberately broken code passed every seed$/],
  ],
  [
    'a different check is reported',
    { check: 'x' },
    [/^broken: violation, safety, mutual exclusion, /],
  ],
  ['a pattern can match the check', { check: /^mutual/ }, []],
  ['a pattern that does not match is reported', { check: /^x/ }, [/^broken: violation, /]],
  [
    'correct code that fails too is reported',
    { correct: { name: 'LK1', evaluate: () => layers } },
    [/^correct: violation, /],
  ],
  ['a different class is reported', { class: 'liveness' }, [/^broken: violation, safety, /]],
  [
    'a different message is reported',
    { says: /ErrVersion/ },
    [/^broken: violation, .* while client c\d still held it/],
  ],
])('%s', async (_title, change, said) => {
  const found = await findDiscrepancies(registry.scenario('lock/chaos'), { ...right, ...change });

  expect(found).toEqual(said.map((words): unknown => expect.stringMatching(words)));
});
