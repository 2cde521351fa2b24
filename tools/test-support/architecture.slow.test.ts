/**
 * Checks the rules of the architecture that oxlint cannot express: which folders may import which,
 * cycles between folders, private files, and a few sources of machine-dependent results. Restricted
 * globals, cycles between files and size limits are configured in .oxlintrc.json.
 */
import * as fs from 'node:fs';
import path from 'node:path';
import { type Node, parseSync, visitorKeys } from 'oxc-parser';
import { describe, expect, test } from 'vitest';
import { folders as projectFolders } from '../../cli/folders.mjs';

interface Folder {
  /** The other project folders that this folder may import. */
  readonly imports: readonly string[];
  /** The npm packages that the folder's sources may import. If unset, all are allowed. */
  readonly packages?: readonly string[];
  /** Additional folders or files that only the folder's tests may import. */
  readonly tests?: readonly string[];
}

/** The Node.js host, which the tests of the core need in order to run a world. */
const testHost = 'framework/harness/run/node-host.ts';

/** The core folders. They run unchanged in a browser, and give the same results on any machine. */
const core: Readonly<Record<string, Folder>> = {
  'porcupine-ts': { imports: [], packages: [] },
  sim: { imports: [], packages: ['seedrandom/lib/alea.js'], tests: [testHost] },
  raft: { imports: ['sim'], packages: [], tests: [testHost] },
  mapreduce: { imports: ['sim'], packages: [], tests: [testHost] },
  kvsrv: { imports: ['sim', 'raft'], packages: [], tests: [testHost] },
  shardkv: { imports: ['sim', 'raft', 'kvsrv'], packages: [], tests: [testHost] },
};
const labs = Object.keys(core);

/**
 * The packages of framework/ that run in any host, lowest first. Each may import those before it.
 * None imports a lab or system. They receive a registry instead.
 */
const PACKAGES = [
  'common',
  'definitions',
  'harness',
  'pack',
  'authoring',
  'explain',
  'loader',
  'report',
];
const upTo = (name: string): string[] => PACKAGES.slice(0, PACKAGES.indexOf(name) + 1);
const framework = ['sim', 'porcupine-ts', ...PACKAGES];
const fixtures = [...PACKAGES, 'scenarios', 'testing', 'grade'];

/** The allowed imports of every folder. A folder may import only folders listed before it. */
const folders: Readonly<Record<string, Folder>> = {
  ...core,
  nodejs: { imports: ['sim'], tests: [...PACKAGES, 'testing'] },
  ...Object.fromEntries(
    PACKAGES.map((name) => [
      name,
      { imports: ['sim', 'porcupine-ts', 'nodejs', ...upTo(name)], tests: fixtures },
    ]),
  ),
  systems: {
    imports: ['sim', 'raft', 'mapreduce', 'porcupine-ts', ...upTo('authoring')],
    tests: fixtures,
  },
  go: { imports: [...labs, ...upTo('loader')], tests: ['scenarios', 'report'] },
  scenarios: {
    imports: [...labs, 'nodejs', ...upTo('authoring'), 'loader', 'systems', 'go'],
    tests: fixtures,
  },
  grade: { imports: ['sim', 'raft', ...PACKAGES, 'go', 'scenarios'], tests: ['testing'] },
  testing: {
    imports: [...framework, 'nodejs', 'scenarios'],
    tests: ['cli/testing/built-command.ts'],
  },
  viewer: {
    imports: [...framework, 'scenarios'],
    tests: ['testing', 'cli/testing/built-command.ts'],
  },
  cli: { imports: [...labs, ...PACKAGES, 'grade', 'go', 'scenarios'], tests: ['testing'] },
  ide: {
    imports: [...labs, ...PACKAGES, 'nodejs', 'grade', 'scenarios', 'viewer'],
    tests: ['site'],
  },
  site: { imports: [...labs, ...PACKAGES, 'nodejs', 'grade', 'scenarios', 'viewer', 'ide'] },
  bench: {
    imports: [
      ...labs,
      ...PACKAGES,
      'nodejs',
      'grade',
      'testing',
      'systems',
      'scenarios',
      'ide',
      'site',
    ],
  },
  // Examples import the package by name, as a user's code would.
  examples: { imports: [] },
};

/** The folders within a package, lowest first, in the order that its documentation gives. */
const FOLDER_ORDERS: Readonly<Record<string, readonly string[]>> = {
  definitions: ['define', 'measure', 'judge', 'files', 'recording'],
  harness: ['experiment', 'run', 'job', 'shrink', 'search', 'sweep', 'regression'],
  authoring: ['workload', 'system'],
  loader: ['record', 'user-code', 'load', 'live', 'workers', 'debug'],
  testing: ['test-runner', 'code', 'run', 'generators', 'cluster', 'property'],
};

const MAX_COLUMNS = 100;

// --- checks, which return a list of problems ----------------------------------------------------

const isTest = (file: string): boolean => file.endsWith('.test.ts');
/** Removes `framework/` or `tools/` from a path. The rules name a folder without its parent. */
const withoutParent = (file: string): string => file.replace(/^(framework|tools)\//, '');
/** Returns true for a test, or for a helper in `test-support/` or a nested `testing/` folder. */
const isForTests = (file: string): boolean =>
  isTest(file) || /^test-support\/|.\/testing\//.test(withoutParent(file));
const folderOf = (file: string): string => withoutParent(file).split('/')[0] ?? '';
const isCore = (file: string): boolean => folderOf(file) in core && !isTest(file);

/** Returns the modules that a file imports or re-exports, including dynamic and type imports. */
function importsOf(file: string, text: string): string[] {
  const names: string[] = [];
  visit(parse(file, text), (node) => {
    const source = 'source' in node ? node.source : undefined;
    if (source?.type === 'Literal' && typeof source.value === 'string') names.push(source.value);
  });
  return names;
}

/** Matches every string literal that could be a relative import or a Node.js builtin. */
const MODULES = /['"`]((?:\.\.?\/|node:)[^'"`]*)/g;

function checkImports(file: string, text: string): string[] {
  // Parsing every file takes seconds, so skip files outside the core that look fine as text.
  const named = Array.from(text.matchAll(MODULES), ([, specifier = '']) => specifier);
  const isFine = named.every((specifier) => checkImport(file, specifier).length === 0);
  if (isFine && !isCore(file)) return [];
  return importsOf(file, text).flatMap((specifier) => checkImport(file, specifier));
}

function checkImport(file: string, specifier: string): string[] {
  const from = folderOf(file);
  const rule = folders[from];
  if (rule === undefined) return [];
  if (!specifier.startsWith('.')) {
    return checkPackage(file, specifier);
  }
  const target = path.posix.join(path.posix.dirname(file), specifier);
  const to = folderOf(target);
  const tests = isForTests(file) ? [...(rule.tests ?? []), 'test-support'] : [];
  const isAllowed = to === from || rule.imports.includes(to) || tests.includes(to);
  if (!isAllowed && !tests.includes(target)) {
    const allowed = rule.imports.map((name) => `${name}/`).join(', ') || 'no other folder';
    return [`${file}: ${from}/ may import ${allowed}, but not '${target}'`];
  }
  // Only the viewer's node-* files run in Node.js. Its other files run in a browser.
  if (from === 'viewer' && !isForTests(file) && isForNode(target) && !isForNode(file)) {
    return [`${file}: it runs in a browser, so it may not import '${target}'`];
  }
  const checks = [checkFolderOrder, checkCommandImport, checkCourseImport];
  return checks.flatMap((check) => check(file, target));
}

/** Reports an import against the order of a package's folders, or by a folder that has no place. */
function checkFolderOrder(file: string, target: string): string[] {
  const order = FOLDER_ORDERS[folderOf(file)];
  const [from, to] = [file, target].map((one) => /^\w+\/([^/]+)\//.exec(withoutParent(one))?.[1]);
  if (order === undefined || from === undefined || to === undefined) return [];
  if (isForTests(file) || folderOf(target) !== folderOf(file)) return [];
  const isLower = order.slice(0, order.indexOf(from) + 1).includes(to);
  return isLower ? [] : [`${file}: ${to}/ does not come before ${from}/`];
}

const commandOf = (file: string): string | undefined =>
  /^cli\/(?:course\/)?commands\/([^/.]+)/.exec(file)?.[1];

/** Reports an import of a command's file by anything but that command and its definition. */
function checkCommandImport(file: string, target: string): string[] {
  const command = commandOf(target);
  if (command === undefined || command === commandOf(file)) return [];
  if (isTest(file) || file.startsWith('cli/definitions/')) return [];
  return [`${file}: '${target}' belongs to ${command}; move shared code out of commands/`];
}

/** The only files outside cli/course/ that may import Go or grading directly. */
const COURSE_IMPORTERS = [
  'cli/main.ts',
  'cli/options/fixture-spec.ts',
  'cli/reporters/reporter.ts',
  'cli/running/other-tests.ts',
  'cli/serve/play-worker.ts',
  'cli/watch/watch-rounds.ts',
];

/** Reports an import that bypasses the course's interface: the files directly in cli/course/. */
function checkCourseImport(file: string, target: string): string[] {
  if (!/^cli\/(?!course\/)/.test(file) || isForTests(file)) return [];
  const isBypass = /^tools\/(go|grade)\//.test(target)
    ? !COURSE_IMPORTERS.includes(file)
    : /^cli\/course\/(?!commands\/).+\//.test(target);
  return isBypass ? [`${file}: reach '${target}' through a file directly in cli/course/`] : [];
}

/** Reports code in report/ that computes the verdict of a sweep, a score or an exit code. */
function checkDecisions(file: string, text: string): string[] {
  if (folderOf(file) !== 'report' || isTest(file)) return [];
  const found = /\b(?:worstExitCode|gradeOf|new SweepTally)\(/.exec(text);
  return found === null
    ? []
    : [`${file}: ${found[0]}) decides a result, so it does not belong in report/`];
}

/** The folders that run only in Node.js, so that their files need no prefix. */
const NODE_FOLDERS = /^(nodejs|cli|bench|examples|site\/render|grade\/(solution|go|class))\//;

const isForNode = (file: string): boolean => path.posix.basename(file).startsWith('node-');

function checkPackage(file: string, specifier: string): string[] {
  const from = folderOf(file);
  if (isTest(file)) return [];
  const needsNode = specifier.startsWith('node:');
  if (folders[from]?.packages?.includes(specifier) === false) {
    const port = needsNode ? ', because it also runs in a browser' : '';
    return [`${file}: ${from}/ may not import '${specifier}'${port}`];
  }
  if (!needsNode || isForNode(file) || NODE_FOLDERS.test(withoutParent(file))) return [];
  return [`${file}: a file that imports '${specifier}' must be named node-*.ts`];
}

/** Returns the imports between project files, as pairs of paths. Those of tests do not count. */
function edgesOf(texts: ReadonlyMap<string, string>): [file: string, target: string][] {
  return [...texts]
    .filter(([file]) => !isForTests(file))
    .flatMap(([file, text]) =>
      importsOf(file, text)
        .filter((specifier) => specifier.startsWith('.'))
        .map((one): [string, string] => [file, path.posix.join(path.posix.dirname(file), one)]),
    );
}

/**
 * Finds an import cycle between the parts of the core, of framework/ or of tools/go/, such as
 * `sim/network` and `sim/node`. Type imports count too, because a reader still has to understand
 * all parts of such a cycle at once.
 */
function findCycle(texts: ReadonlyMap<string, string>): string | undefined {
  const partOf = (file: string): string => withoutParent(file).split('/').slice(0, 2).join('/');
  const checked = [...texts].filter(
    ([file]) => isCore(file) || /^(framework|tools\/go)\//.test(file),
  );
  const graph = new Map<string, Set<string>>();
  for (const [file, target] of edgesOf(new Map(checked))) {
    if (partOf(file) !== partOf(target)) connect(graph, partOf(file), partOf(target));
  }
  return cycleIn(graph)?.join(' -> ');
}

const isPrivate = (file: string): boolean => file.includes('/internal/');

/**
 * Reports an import of another package's private file. In a package that has private files, it also
 * reports a file that looks public although no other package imports it.
 */
function checkPrivacy(texts: ReadonlyMap<string, string>): string[] {
  const crossing = edgesOf(texts).filter(([file, target]) => folderOf(file) !== folderOf(target));
  const imported = new Set(crossing.map(([, target]) => target));
  const files = [...texts.keys()].filter((file) => !isForTests(file));
  const packages = new Set(files.filter(isPrivate).map(folderOf));
  return [
    ...crossing
      .filter(([, target]) => isPrivate(target))
      .map(([file, target]) => `${file}: '${target}' is private to ${folderOf(target)}/`),
    ...files
      .filter((file) => packages.has(folderOf(file)) && !isPrivate(file) && !imported.has(file))
      .map((file) => `${file}: no other package imports it, so it belongs in internal/`),
  ];
}

function connect(graph: Map<string, Set<string>>, from: string, to: string): void {
  graph.set(from, (graph.get(from) ?? new Set()).add(to));
}

function cycleIn(graph: ReadonlyMap<string, ReadonlySet<string>>): string[] | undefined {
  const done = new Set<string>();
  const search = (node: string, trail: readonly string[]): string[] | undefined => {
    if (trail.includes(node)) return [...trail.slice(trail.indexOf(node)), node];
    if (done.has(node)) return undefined;
    for (const next of graph.get(node) ?? []) {
      const cycle = search(next, [...trail, node]);
      if (cycle !== undefined) return cycle;
    }
    done.add(node);
    return undefined;
  };
  for (const node of graph.keys()) {
    const cycle = search(node, []);
    if (cycle !== undefined) return cycle;
  }
  return undefined;
}

/** Reports uses of `**` in the core whose result may differ between JavaScript engines. */
function checkPowers(file: string, text: string): string[] {
  if (!isCore(file)) return [];
  const complaints: string[] = [];
  visit(parse(file, text), (node) => {
    if (node.type !== 'BinaryExpression' || node.operator !== '**') return;
    if (isExactPower(node.left, node.right)) return;
    complaints.push(`${at(file, text, node)}: use multiplication or a bigint instead of **`);
  });
  return complaints;
}

/** Returns true for the powers that every engine computes exactly, like `2 ** 53` and `2n ** n`. */
function isExactPower(left: Node, right: Node): boolean {
  if (left.type !== 'Literal') return false;
  return (
    typeof left.value === 'bigint' ||
    (left.value === 2 && right.type === 'Literal' && typeof right.value === 'number')
  );
}

/** The checker's functions and options that make a verdict depend on the machine's speed. */
const timed = /\bcheck(?:Operations|Events)Async\b/;
const checks = /\bcheck(?:Operations|Events)\b/;
const clocks = /\b(?:timeoutMs|signal)\b/;

/** Reports a linearizability check in a scenario that is limited by time instead of by steps. */
function checkTimeless(file: string, text: string): string[] {
  if (![...upTo('loader'), 'systems', 'scenarios'].includes(folderOf(file))) return [];
  if (isTest(file)) return [];
  const found = timed.exec(text) ?? (checks.test(text) ? clocks.exec(text) : null);
  if (found === null) return [];
  return [`${file}: use maxSteps instead of ${found[0]}: a verdict may not depend on the machine`];
}

/** Matches a URL, or an import of one name, which oxfmt keeps on one line. */
const UNBREAKABLE = /https?:|^import (type )?\{ \w+ \} from /;

/** Reports overlong lines, since oxfmt does not wrap comments or strings. */
function checkLineWidth(file: string, text: string): string[] {
  return text.split('\n').flatMap((line, index) => {
    if (line.length <= MAX_COLUMNS || UNBREAKABLE.test(line)) return [];
    return [`${file}:${index + 1}: ${line.length} columns, but the limit is ${MAX_COLUMNS}`];
  });
}

/** Cached syntax trees, keyed by file name and content, because several checks parse each file. */
const parsed = new Map<string, Node>();

function parse(file: string, text: string): Node {
  const key = `${file}\0${text}`;
  const program = parsed.get(key) ?? parseSync(file, text).program;
  parsed.set(key, program);
  return program;
}

function visit(node: Node, see: (node: Node) => void): void {
  see(node);
  for (const key of visitorKeys[node.type] ?? []) {
    const within = node[key as keyof Node] as Node | readonly (Node | null)[] | null | undefined;
    if (!Array.isArray(within)) {
      if (within) visit(within as Node, see);
      continue;
    }
    for (const child of within as readonly (Node | null)[]) if (child) visit(child, see);
  }
}

function at(file: string, text: string, { start }: Node): string {
  return `${file}:${text.slice(0, start).split('\n').length}`;
}

// --- tests of the checks ------------------------------------------------------------------------

describe('import rules', () => {
  const cases: readonly [file: string, text: string, complaint: RegExp | undefined][] = [
    ['sim/kernel/a.ts', `import { b } from '../random/b.ts';`, undefined],
    ['sim/a.ts', `import alea from 'seedrandom/lib/alea.js';`, undefined],
    ['sim/a.ts', `import seedrandom from 'seedrandom';`, /sim\/ may not import 'seedrandom'/],
    ['sim/a.ts', `import fs from 'node:fs';`, /also runs in a browser/],
    ['sim/a.test.ts', `import fs from 'node:fs';`, undefined],
    ['sim/a.ts', `import type { R } from '../raft/r.ts';`, /no other folder.*'raft\/r.ts'/],
    ['sim/a.ts', `export * from '../raft/r.ts';`, /no other folder/],
    ['sim/a.ts', `const r = await import('../raft/r.ts');`, /no other folder/],
    ['sim/a.ts', `// import '../raft/r.ts'`, undefined],
    ['sim/a.test.ts', `import '../raft/r.ts';`, /no other folder/],
    ['sim/a.test.ts', `import '../framework/harness/run/node-host.ts';`, undefined],
    ['sim/a.ts', `import '../framework/harness/run/node-host.ts';`, /no other folder/],
    ['raft/a.ts', `import '../kvsrv/index.ts';`, /raft\/ may import sim\/, but not/],
    ['shardkv/a/b.ts', `import '../../kvsrv/index.ts';`, undefined],
    ['kvsrv/a.ts', `import { z } from 'zod';`, /kvsrv\/ may not import 'zod'/],
    [
      'framework/harness/run/a.ts',
      `import '../../definitions/define/b.ts'; import 'zod';`,
      undefined,
    ],
    ['framework/harness/run/a.ts', `import '../search/b.ts';`, /does not come before run/],
    ['tools/testing/run/a.ts', `import '../cluster/b.ts';`, /does not come before run/],
    ['framework/harness/new/a.ts', `import '../run/b.ts';`, /does not come before new/],
    ['framework/harness/run/a.ts', `import 'node:fs';`, /must be named node-\*.ts/],
    ['framework/harness/run/node-a.ts', `import 'node:fs';`, undefined],
    [
      'framework/harness/run/a.ts',
      `import '../../../kvsrv/b.ts';`,
      /harness\/ may import sim\/, porcupine-ts\//,
    ],
    [
      'framework/harness/run/a.ts',
      `import '../../../scenarios/catalogue.ts';`,
      /but not 'scenarios/,
    ],
    ['framework/harness/run/a.test.ts', `import '../../../scenarios/catalogue.ts';`, undefined],
    ['framework/harness/run/a.ts', `import '../../pack/b.ts';`, /but not 'framework\/pack/],
    ['framework/harness/shrink/a.ts', `import '../run/b.ts';`, undefined],
    ['systems/chain/a.ts', `import '../../sim/b.ts'; import '../parts/c.ts';`, undefined],
    ['systems/chain/a.ts', `import '../../scenarios/b.ts';`, /but not 'scenarios/],
    ['framework/report/a.ts', `import '../../scenarios/catalogue.ts';`, /but not 'scenarios/],
    ['tools/testing/a.ts', `import '../../cli/b.ts';`, /but not 'cli/],
    ['scenarios/lab2-kv/a.ts', `import '../../kvsrv/b.ts';`, undefined],
    ['scenarios/a.ts', `import '../cli/b.ts';`, /but not 'cli\/b.ts'/],
    ['cli/a.ts', `import '../scenarios/b.ts'; import 'commander';`, undefined],
    ['cli/a.ts', `import '../tools/bench/b.ts';`, /but not 'tools\/bench\/b.ts'/],
    ['cli/commands/a/b.ts', `import './c/d.ts'; import '../../runs.ts';`, undefined],
    ['cli/commands/a/b.ts', `import '../c/d.ts';`, /belongs to c/],
    ['cli/commands/a.ts', `import './b.ts';`, /belongs to b/],
    ['cli/running/a.ts', `import '../commands/b/c.ts';`, /belongs to b/],
    ['cli/a.ts', `import '../tools/go/b.ts'; import './course/c.ts';`, /reach 'tools\/go/],
    ['cli/a.ts', `import './course/reporters/b.ts';`, /reach 'cli\/course\/reporters/],
    ['cli/a.ts', `import './course/commands/b.ts';`, /belongs to b/],
    ['cli/definitions/a.ts', `await import('../commands/b/c.ts');`, undefined],
    [
      'tools/viewer/a.tsx',
      `import '../../framework/definitions/define/b.ts'; import 'preact';`,
      undefined,
    ],
    ['tools/viewer/a.ts', `import 'node:fs';`, /must be named node-\*.ts/],
    ['tools/viewer/a.ts', `import '../../framework/report/node-b.ts';`, /runs in a browser/],
    ['tools/viewer/node-a.mjs', `import 'node:fs';`, undefined],
    ['tools/viewer/a.ts', `import '../../cli/b.ts';`, /but not 'cli\/b.ts'/],
    ['examples/a.ts', `import 'faultlab/sim';`, undefined],
    ['examples/a.ts', `import '../sim/index.ts';`, /examples\/ may import no other folder/],
  ];
  test.each(cases)('%s: %s', (file, text, complaint) => {
    expectComplaint(checkImports(file, text), complaint);
  });
});

describe('cycles', () => {
  const cases: readonly [name: string, sources: Record<string, string>, cycle?: string][] = [
    ['no cycle', { 'sim/a/b.ts': `import '../c/d.ts';`, 'sim/c/d.ts': `import './e.ts';` }],
    [
      'two folders',
      { 'sim/a/b.ts': `import '../c/d.ts';`, 'sim/c/e.ts': `import type { F } from '../a/f.ts';` },
      'sim/a -> sim/c -> sim/a',
    ],
    [
      'a folder and a file',
      { 'tools/go/a/b.ts': `import '../c.ts';`, 'tools/go/c.ts': `import './a/d.ts';` },
      'go/a -> go/c.ts -> go/a',
    ],
    ['a test', { 'sim/a/b.ts': `import '../c/d.ts';`, 'sim/c/d.test.ts': `import '../a/b.ts';` }],
  ];
  test.each(cases)('%s', (_name, sources, cycle) => {
    expect(findCycle(new Map(Object.entries(sources)))).toBe(cycle);
  });
});

describe('private files', () => {
  const [open, hidden] = ['framework/harness/run/a.ts', 'framework/harness/run/internal/b.ts'];
  const own = { [open]: `import './internal/b.ts';`, [hidden]: '' };
  const user = { 'cli/a.ts': `import '../${open}';` };
  const cases: readonly [name: string, sources: Record<string, string>, complaint?: RegExp][] = [
    ['its own package imports one', user],
    ['a test imports one', { ...user, 'cli/b.test.ts': `import '../${hidden}';` }],
    ['another package imports one', { ...user, 'cli/b.ts': `import '../${hidden}';` }, /private/],
    ['only a test needs a public file', { 'cli/a.test.ts': `import '../${open}';` }, /belongs in/],
  ];
  test.each(cases)('%s', (_name, sources, complaint) => {
    expectComplaint(checkPrivacy(new Map(Object.entries({ ...own, ...sources }))), complaint);
  });
});

test.each([
  [`const a = 2 ** n;`, /sim\/a.ts:1: use multiplication/],
  [`const a = 10 ** 3;`, /use multiplication/],
  [`const a = 2 ** 53 + Number(2n ** n);`, undefined],
])('powers: %s', (text, complaint) => {
  expectComplaint(checkPowers('sim/a.ts', text), complaint);
});

describe('time limits in checks', () => {
  const cases: readonly [file: string, text: string, complaint: RegExp | undefined][] = [
    ['scenarios/a.ts', 'checkOperations(model, history, { maxSteps })', undefined],
    ['scenarios/a.ts', 'checkOperations(m, h, { timeoutMs: 1 })', /maxSteps instead of timeoutMs/],
    ['scenarios/a.ts', 'checkEvents(m, e, { signal })', /maxSteps instead of signal/],
    ['scenarios/a.ts', 'await checkEventsAsync(m, e)', /instead of checkEventsAsync/],
    ['scenarios/a.ts', 'stop(signal)', undefined],
    ['systems/a.ts', 'env.request(to, "ask", 1, done, { timeoutMs })', undefined],
    ['cli/a.ts', 'checkOperations(m, h, { timeoutMs: 1 })', undefined],
  ];
  test.each(cases)('%s: %s', (file, text, complaint) => {
    expectComplaint(checkTimeless(file, text), complaint);
  });
});

test.each([
  ['x'.repeat(100), undefined],
  [`\n${'x'.repeat(101)}`, /a.ts:2: 101 columns/],
  [`// https://${'x'.repeat(101)}`, undefined],
])('line width, case %#', (text, complaint) => {
  expectComplaint(checkLineWidth('cli/a.ts', text), complaint);
});

test.each([
  ['framework/report/a.ts', /does not belong in report/],
  ['framework/harness/a.ts', undefined],
])('an exit code that is computed in %s', (file, complaint) => {
  expectComplaint(checkDecisions(file, 'worstExitCode(codes)'), complaint);
});

function expectComplaint(complaints: readonly string[], expected: RegExp | undefined): void {
  expect(complaints).toEqual(expected === undefined ? [] : [expect.stringMatching(expected)]);
}

// --- the project --------------------------------------------------------------------------------

describe('the project', () => {
  const texts = new Map(sourceFiles().map((file) => [file, fs.readFileSync(rooted(file), 'utf8')]));

  test('has a rule for each of its folders', () => {
    expect(Object.keys(folders).toSorted()).toEqual(projectFolders().map(folderOf).toSorted());
  });
  test.each([
    ['imports only what the table allows', checkImports],
    ['decides no result in report/', checkDecisions],
    ['uses only exact powers in the core', checkPowers],
    ['limits checks by steps instead of time', checkTimeless],
    ['has no overlong comments or strings', checkLineWidth],
  ])('%s', (_name, check) => {
    const complaints = [...texts].flatMap(([file, text]) => check(file, text));
    expect(complaints).toEqual([]);
  });
  test('has no cycle between the parts of the core, of framework/ or of tools/go/', () => {
    expect(findCycle(texts)).toBeUndefined();
  });
  test('shows in its tree which files are private', () => {
    expect(checkPrivacy(texts)).toEqual([]);
  });
});

function rooted(file: string): string {
  return path.join(import.meta.dirname, '../..', file);
}

/** Returns the source files at the root and in the project's folders, with `/` as the separator. */
function sourceFiles(): string[] {
  const list = (folder: string, recursive: boolean): string[] =>
    fs
      .readdirSync(rooted(folder), { recursive, encoding: 'utf8' })
      .map((name) => path.join(folder, name).replaceAll('\\', '/'))
      .filter((name) => /\.(tsx?|mjs)$/.test(name) && !/(^|\/)(node_modules|dist)\//.test(name));
  const present = projectFolders().filter((folder) => fs.existsSync(rooted(folder)));
  return [
    ...list('', false),
    ...list('tools/test-support', true),
    ...present.flatMap((folder) => list(folder, true)),
  ];
}
