import { expect, test } from 'vitest';
import sample from './saved-by-0.7.0.json' with { type: 'json' };
import { MAX_RESULTS, SavedWork, type SavedResult } from './saved-work.ts';

/** Returns a storage that holds at most `room` characters of values. */
function storageWith(room: number = Infinity): Storage {
  const items: Record<string, string> = {};
  const methods = {
    getItem: (key: string) => items[key] ?? null,
    removeItem: (key: string) => delete items[key],
    setItem(key: string, value: string) {
      if (Object.values({ ...items, [key]: value }).join('').length > room) throw new Error('full');
      items[key] = value;
    },
  };
  return Object.setPrototypeOf(items, methods) as Storage;
}

function openTab(storage: () => Storage): { work: SavedWork; problem: () => unknown } {
  let last: string | undefined;
  const work = new SavedWork(storage, {
    changed() {},
    tested() {},
    configured() {},
    problem: (text) => (last = text),
  });
  work.open();
  return { work, problem: () => last };
}

function resultOf(unit: string, time: number): SavedResult {
  return { unit, inputs: time, release: 1, time, report: { parts: {}, notes: ['n'.repeat(100)] } };
}

const namesOf = (work: SavedWork): string[] =>
  work.results().map(({ unit, time }) => `${unit}@${time}`);

// The sample is the local storage of Chromium after a visit to the page of version 0.7.0.
test('work that version 0.7.0 has saved opens whole, and is not changed by that', () => {
  const storage = Object.assign(storageWith(), sample);
  const { work } = openTab(() => storage);
  const { onReference, place } = work.progress();

  expect(work.open()).toEqual({
    'deposits.ts': expect.stringContaining('number > (state.last[client] ?? 0)'),
    'kv.ts': '// My second attempt: «ü».\nexport {};\n',
  });
  expect(work.history().map(({ label, files }) => [label, files['kv.ts']!.slice(0, 11)])).toEqual([
    ['KV server and lock has an error', '// My first'],
    ['First exercise passes', '/** Lab 2: '],
  ]);
  expect([onReference, place]).toEqual([[4], '4B']);
  expect(work.results().map(({ unit }) => unit)).toEqual([
    '1',
    '2',
    '3',
    '4',
    '5',
    'first-exercise',
  ]);
  expect(work.results().at(-1)!.report.parts['first-exercise']!.state).toBe('done');
  expect(Object.entries(storage)).toEqual(Object.entries(sample));
});

test('a tab gets back the text that it overwrites without having seen it', () => {
  const storage = storageWith();
  const [first, second] = [openTab(() => storage).work, openTab(() => storage).work];

  expect(first.saveFile('a.ts', 'one')).toBeUndefined();
  expect(second.saveFile('a.ts', 'two')).toBe('one');
  first.onStorage('faultlab.course.file.a.ts');
  expect(first.saveFile('a.ts', 'three')).toBeUndefined();
});

test('a full storage is reported, and loses nothing until the student deletes versions', () => {
  const storage = storageWith(1000);
  const { work, problem } = openTab(() => storage);
  const add = (text: string): boolean =>
    work.addVersion({ time: 0, label: '', files: { a: text.repeat(150) } });

  expect(['a', 'b', 'c', 'd', 'e', 'f'].map(add)).toEqual([true, true, true, true, true, false]);
  work.saveFile('a.ts', 'x'.repeat(500));
  expect([problem(), work.history().length]).toEqual([expect.stringContaining('full'), 5]);
  work.shortenHistory(1);
  expect([problem(), work.open()]).toEqual([undefined, { 'a.ts': 'x'.repeat(500) }]);
});

test('each unit keeps the results of its last versions', () => {
  const storage = Object.assign(storageWith(), { 'faultlab.course.result.3.77': '{"unit":' });
  const { work } = openTab(() => storage);
  work.saveResult(resultOf('2', 1));
  const times = Array.from({ length: MAX_RESULTS + 1 }, (_, i) => i + 2);
  for (const time of times) work.saveResult(resultOf('3', time));

  const kept = times.slice(1).map((time) => `3@${time}`);
  expect(namesOf(work)).toEqual([...kept.toReversed(), '2@1']);
  expect(storage.getItem('faultlab.course.result.3.77')).toBeNull();
});

test("code replaces results in a full storage, and each unit's newest one last", () => {
  const labs = { 4: resultOf('4', 0).report };
  const progress = JSON.stringify({ labs, onReference: [4] });
  const storage = Object.assign(storageWith(750), { 'faultlab.course.progress': progress });
  const { work, problem } = openTab(() => storage);
  for (const result of [resultOf('2', 1), resultOf('3', 2), resultOf('3', 3)])
    work.saveResult(result);
  const resultsAfter = (length: number): string => {
    work.saveFile('a.ts', 'x'.repeat(length));
    return namesOf(work).join(' ');
  };

  expect(resultsAfter(800)).toBe('3@3 3@2 2@1 4@0');
  expect(problem()).toContain('full');
  expect([150, 300, 450].map(resultsAfter)).toEqual(['3@3 3@2 2@1', '3@3 2@1', '3@3']);
  expect(work.addVersion({ time: 0, label: '', files: { a: 'x'.repeat(150) } })).toBe(true);
  work.saveResult(resultOf('2', 4));
  expect([problem(), namesOf(work), work.progress().onReference]).toEqual([undefined, [], [4]]);
  expect(work.open()).toEqual({ 'a.ts': 'x'.repeat(450) });
});

test('a newer format is never overwritten', () => {
  const storage = Object.assign(storageWith(), { 'faultlab.course.format': '2' });
  const { work, problem } = openTab(() => storage);
  work.saveFile('a.ts', 'text');

  expect([problem(), Object.keys(storage).length]).toEqual([expect.stringContaining('newer'), 1]);
});

test('a blocked storage is reported when the page opens', () => {
  const { problem } = openTab(() => {
    throw new Error('denied');
  });

  expect(problem()).toContain('full or blocked');
});

test.each([
  ['history', '{"texts":["my code"],"versions":[{"time":1,"lab'],
  ['history', '{"texts":["my code"],"versions":[{"time":1,"label":"","files":{"a":7}}]}'],
  ['progress', '{"labs":{"3":null},"place":"3B"}'],
  ['progress', '{"onReference":4}'],
])('the invalid %s %s is kept, and new work is saved next to it', (key, text) => {
  const storage = Object.assign(storageWith(), { [`faultlab.course.${key}`]: text });
  const version = { time: 2, label: 'new', files: { a: 'text' } };
  const { work } = openTab(() => storage);
  work.addVersion(version);
  work.shortenHistory(1);
  work.saveProgress({ place: '4A' });

  expect(storage.getItem(`faultlab.course.${key}`)).toBe(text);
  const reopened = openTab(() => storage).work;
  expect(reopened.history()).toEqual([version]);
  expect(reopened.progress()).toEqual({ layout: {}, onReference: [], place: '4A' });
});
