/**
 * In the course's tests all clerks share one process, and until 2025 the servers do too. A
 * package-level counter then gives them unique ids. In the simulator each node is a process, and
 * the ids would collide. To accept such solutions, each process starts these counters at a random
 * value.
 */
import path from 'node:path';
import type { LabModule } from '../build/node-module.ts';
import { readPackage } from '../build/node-sources.ts';

/** A package-level variable from which clerks, locks or submitted operations take their ids. */
export interface IdCounter {
  /** The package's folder, relative to the root of the labs. */
  readonly folder: string;
  readonly packageName: string;
  readonly name: string;
  /** The Go type, such as `int64` or `atomic.Int32`. */
  readonly type: string;
}

const INTEGER = String.raw`u?int(?:32|64)?|atomic\.(?:Int|Uint)(?:32|64)`;

/** The course's functions that create a clerk, a lock or a controller. */
const CLIENT_MAKERS = ['MakeClerk', 'MakeLock', 'MakeShardCtrler'];

const END = String.raw`\s*(?:$|//)`;

/** Matches the declarations `name type`, `name = 0` and `name = type(0)`. */
const VARIABLE = new RegExp(
  String.raw`^\s*(\w+)(?:\s+(${INTEGER})(?:\s*=|${END})|\s*=\s*(?:(${INTEGER})\()?-?\d+\)?${END})`,
);

/** Returns the id counters in the packages that the student has worked on. */
export function findIdCounters({ root, started, edition }: LabModule): IdCounter[] {
  return started.flatMap((folder) => {
    const source = readPackage(root, folder).join('\n');
    const packageName = /^\uFEFF?package (\w+)/m.exec(source)?.[1] ?? '';
    return idCountersIn(source, edition).map((counter) => ({ ...counter, folder, packageName }));
  });
}

/** Returns the variables of a package that are used only to number clerks, locks or operations. */
export function idCountersIn(source: string, edition: number): Pick<IdCounter, 'name' | 'type'>[] {
  const idAssigners = edition <= 2025 ? [...CLIENT_MAKERS, 'Submit'] : CLIENT_MAKERS;
  const assigning = withCallees(source, idAssigners);
  const declarations = [...source.matchAll(/^var (?:\(([^]*?)^\)|(.*))/gm)].flatMap(
    ([, block, line]) => (block ?? line!).split(/\r?\n/),
  );
  return declarations.flatMap((declaration) => {
    const [, name, declared, converted] = VARIABLE.exec(declaration) ?? [];
    if (name === undefined) return [];
    const use = String.raw`(?<![\w.])${name}\b`;
    const increment = String.raw`${use}(\+\+|\s*\+=|\s*=\s*${use}\s*\+|\.Add\()|Add\w+\(&${use}`;
    // Leave a variable alone if it is also compared, decremented or used as an index. It is then
    // not just an ID, and must start at its declared value.
    const otherUse = String.raw`\[${use}|${use}\s*(--|-=|[<>]|[=!]=)|[<>]=?\s*${use}`;
    const isId = new RegExp(increment).test(assigning) && !new RegExp(otherUse).test(source);
    return isId ? [{ name, type: declared ?? converted ?? 'int' }] : [];
  });
}

/** Returns the source of the named functions or methods, and of those that they call directly. */
function withCallees(source: string, names: readonly string[]): string {
  const functions = [...source.matchAll(/^func (?:\([^)]*\) )?(\w+)[([](?:.*\}\r?$|[^]*?^\})/gm)];
  const callers = functions.filter(([, name]) => names.includes(name!)).map(([text]) => text);
  const callees = functions.filter(([, name]) =>
    callers.some((text) => text.includes(`${name}(`) || text.includes(`${name}[`)),
  );
  return callees.map(([text]) => text).join('\n');
}

/** Returns generated Go files that randomize the counters, by their paths in the build overlay. */
export function idCounterFiles(module: LabModule): [string, string][] {
  return findIdCounters(module).map(({ folder, packageName, name, type }) => {
    const base = type.replace('atomic.', '').toLowerCase();
    const offset = `${base}(faultlab.RandomOffset(${base.endsWith('32') ? 30 : 40}))`;
    const statement = type.startsWith('atomic.')
      ? `${name}.Add(${offset})`
      : `${name} += ${offset}`;
    const text = `package ${packageName}

import faultlab "${module.name}/faultlab/host"

func init() { ${statement} }
`;
    return [path.join(module.root, folder, `faultlab_${name}_offset.go`), text];
  });
}

/** Returns the note that tells the user about a counter. */
export function describeIdCounter({ folder, name }: IdCounter): string {
  return (
    `${folder} takes IDs from the package-level counter ${name}. They are unique in the course's ` +
    'tests, where the nodes share a process, but would collide between real machines. Faultlab ' +
    'starts the counter at a random value in each process.'
  );
}
