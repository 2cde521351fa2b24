/** Lists the options that the installed `@types/node` declares for the simulated functions. */
import { createRequire } from 'node:module';
import { API, SignatureKind, SymbolFlags } from 'typescript/sync';
import type { Checker, Symbol as TypeSymbol, Type } from 'typescript/sync';
import { isRefused } from './is-refused.ts';

const TYPES = createRequire(import.meta.url).resolve('@types/node/index.d.ts');

/** The names that `@types/node` gives to a parameter that can hold options. */
const OPTIONS_PARAMETER = /^(opts|init|config|protocols|.*options.*)$/i;

/** A value of the simulation, and the value that it replaces. */
export type Versions = readonly [simulated: unknown, host: unknown];

/** Returns a member of an object, a static member of a class, or a method of its instances. */
function memberOf(holder: unknown, name: string): unknown {
  const { prototype } = Object(holder) as { prototype?: object };
  for (let at = prototype ?? null; at !== null; at = Reflect.getPrototypeOf(at))
    if (Object.hasOwn(at, name)) return Object.getOwnPropertyDescriptor(at, name)!.value;
  return Reflect.get(Object(holder) as object, name);
}

class OptionFinder {
  readonly options = new Map<string, Set<string>>();
  readonly #checker: Checker;

  constructor(checker: Checker) {
    this.#checker = checker;
  }

  /** Adds the options of the simulated members, and those of their members for `depth` levels. */
  visitMembers(
    path: string,
    members: readonly TypeSymbol[],
    holders: Versions,
    depth: number,
  ): void {
    for (const member of members) {
      if (/^(_|global(This)?$)/.test(member.name)) continue;
      const own = memberOf(holders[0], member.name);
      if (Object(own) !== own || isRefused(own)) continue;
      const host = memberOf(holders[1], member.name);
      if (own === host) continue;
      this.#visit(`${path}.${member.name}`, member, [own, host], depth);
    }
  }

  #visit(path: string, symbol: TypeSymbol, versions: Versions, depth: number): void {
    const checker = this.#checker;
    const target = symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
    const isValue = target.flags & SymbolFlags.Value;
    const type = checker[isValue ? 'getTypeOfSymbol' : 'getDeclaredTypeOfSymbol'](target);
    const constructors = checker.getSignaturesOfType(type, SignatureKind.Construct);
    const calls = checker.getSignaturesOfType(type, SignatureKind.Call);
    for (const parameter of [...constructors, ...calls].flatMap((one) => one.getParameters())) {
      if (!OPTIONS_PARAMETER.test(parameter.name)) continue;
      for (const name of this.#namesOf(checker.getTypeOfSymbol(parameter)))
        this.options.getOrInsert(path, new Set()).add(name);
    }
    if (depth === 0) return;
    const holder = constructors[0] ? checker.getReturnTypeOfSignature(constructors[0]) : type;
    this.visitMembers(path, checker.getPropertiesOfType(holder), versions, depth - 1);
  }

  #namesOf(given: Type): string[] {
    const checker = this.#checker;
    const type = (given.isTypeParameter() && checker.getBaseConstraintOfType(given)) || given;
    if (type.isUnionType()) return type.getTypes().flatMap((part) => this.#namesOf(part));
    if (!type.isObjectType() && !type.isIntersectionType()) return [];
    if (checker.isArrayLikeType(type) || type.getSymbol()?.name === 'URL') return [];
    return checker.getPropertiesOfType(type).map(({ name }) => name);
  }
}

/**
 * Returns the options of each simulated function, by a path such as `net.Socket.connect`. It leaves
 * out the functions that are refused, and those that are the host's own.
 * @param roots the modules by their names, and the global object as `global`
 */
export function declaredOptions(
  roots: Readonly<Record<string, Versions>>,
): Map<string, Set<string>> {
  const api = new API();
  try {
    const { checker } = api.createProgram([TYPES], { lib: ['esnext'], types: [] }).getProject();
    const finder = new OptionFinder(checker);
    const modules = checker.getAmbientModules();
    for (const [name, versions] of Object.entries(roots)) {
      const symbol =
        name === 'global'
          ? checker.resolveName('globalThis', SymbolFlags.Value)
          : modules.find((module) => module.name === `"node:${name}"`);
      if (symbol) finder.visitMembers(name, checker.getExportsOfModule(symbol), versions, 2);
    }
    return finder.options;
  } finally {
    api.close();
  }
}
