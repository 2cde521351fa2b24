/** Matches the user's exports with a scenario's layers, for the commands and the library alike. */
import type { Implementation } from '../../definitions/define/implementation.ts';
import { invariantsAdvice } from '../../definitions/define/add-invariants.ts';
import type { Registry } from '../../pack/registry.ts';
import type { Scenario } from '../../definitions/define/scenario.ts';
import { completing, isClass, withOurRules } from './complete-layers.ts';
import { isSimilarTo, isTypoOf } from './internal/layer-names.ts';
import type { UserCode } from './user-code.ts';
import { UserCodeError } from '../../common/user-code-error.ts';

type Exports = Readonly<Record<string, unknown>>;

/** An implementation whose exports have been checked against a scenario. */
export interface BoundCode extends Implementation {
  /** Warnings about exports that may be misnamed layers. */
  readonly remarks: readonly string[];
}

/**
 * Builds an implementation from the exports of a user's code that are layers of the scenario.
 * @param registry provides the members that each layer must return. Default: they are not checked
 * @param replaced the layers in which the reference runs even if the code exports them
 * @throws UserCodeError if the scenario cannot run the code
 */
export function bindLayers(
  code: UserCode,
  scenario: Scenario,
  registry?: Registry,
  replaced: readonly string[] = [],
): BoundCode {
  if (scenario.referenceOnlyReason !== undefined) {
    throw new UserCodeError(
      `${code.name}: ${scenario.name} does not support --impl: ${scenario.referenceOnlyReason}. ` +
        'To run the reference implementation, pass --impl reference',
    );
  }
  const open = Object.entries(scenario.layers).filter(([name]) => !replaced.includes(name));
  const exported = Object.entries(code.load()).filter(([name]) => !replaced.includes(name));
  const { given, remarks } = matchLayers(code.name, Object.fromEntries(exported), {
    ...scenario,
    layers: Object.fromEntries(open),
  });
  requireWholeContract(code.name, scenario, given);
  const ownLayers = scenario.layers as Exports;
  const frames = given.map((name) => code.frameOf(name));
  const classes = given.filter((name) => isClass(ownLayers[name]));
  const evaluate = (): Exports => {
    const fresh = code.evaluate();
    const layers = given.map((name, i) => {
      const layer = name === 'rules' ? withOurRules(fresh[name], ownLayers[name]) : fresh[name];
      // A layer that is a class in the scenario is called with `new`, so it cannot be wrapped.
      if (classes.includes(name)) return [name, layer];
      return [name, completing(name, layer, registry?.contract(name) ?? [], frames[i])];
    });
    return Object.fromEntries(layers) as Exports;
  };
  const files = (): readonly string[] => code.files?.() ?? [];
  return {
    name: code.name,
    isSlow: code.isSlow,
    isClonesLabs: code.isClonesLabs,
    files,
    evaluate,
    remarks,
  };
}

/**
 * Returns the names of the exports that replace layers of the scenario.
 * @param source names the file or object in messages
 * @throws UserCodeError if there is no such export, or if one is misspelled or has the wrong type.
 *   The reference implementation would otherwise run in its place, and pass.
 */
export function matchLayers(
  source: string,
  exported: Exports,
  scenario: Scenario,
): { readonly given: readonly string[]; readonly remarks: readonly string[] } {
  const ownLayers = scenario.layers as Exports;
  const known = Object.keys(ownLayers);
  if (known.length === 0) {
    throw new UserCodeError(
      `${source}: ${scenario.name} has no replaceable components. Run it without --impl, ` +
        'or declare them in its "layers".',
    );
  }
  const given = known.filter((name) => name in exported);
  const similar = similarNames(exported, ownLayers);
  const typo = similar.find(({ isTypo }) => isTypo);
  if (typo !== undefined) {
    throw new UserCodeError(
      `${source}: ${typo.name} is not a layer of ${scenario.name}. Rename it to ${typo.layer}.`,
    );
  }
  if (given.length === 0 && scenario.contract !== undefined) {
    throw missingExports(source, scenario, scenario.contract.exports);
  }
  if (given.length === 0) {
    throw new UserCodeError(
      `${source}: expected at least one export of ${known.join(', ')} for ${scenario.name}; ` +
        `found ${Object.keys(exported).join(', ') || 'none'}${invariantsAdvice(source, exported)}`,
    );
  }
  const mistyped = given.find(
    (name) => ownLayers[name] !== undefined && typeof exported[name] !== typeof ownLayers[name],
  );
  if (mistyped !== undefined) {
    const expected = typeof ownLayers[mistyped];
    throw new UserCodeError(
      `${source}: ${mistyped}: expected a ${expected}, got ${typeof exported[mistyped]}`,
    );
  }
  const remarks = similar.map(
    ({ name, layer }) => `${source}: ${name} is not a layer, so the reference ${layer} runs`,
  );
  const ownRules = ownLayers['rules'] as object | undefined;
  const unknown = Object.keys(exported['rules'] ?? {}).filter(
    (rule) => ownRules && !(rule in ownRules),
  );
  if (unknown.length > 0)
    remarks.push(`${source}: ${scenario.name} has no rule ${unknown.join(' or ')}`);
  return { given, remarks };
}

/** Pairs each export that is no layer with the missing layers that it resembles. */
function similarNames(
  exported: Exports,
  ownLayers: Exports,
): { name: string; layer: string; isTypo: boolean }[] {
  const missing = Object.keys(ownLayers).filter((layer) => !(layer in exported));
  const others = Object.keys(exported).filter((name) => !(name in ownLayers));
  return others.flatMap((name) =>
    missing.flatMap((layer) => {
      const isSimilar =
        isSimilarTo(layer, name) && typeof exported[name] === typeof ownLayers[layer];
      return isSimilar ? [{ name, layer, isTypo: isTypoOf(layer, name) }] : [];
    }),
  );
}

/**
 * Rejects a file that has only some of the exports that the system requires. The missing parts
 * would come from the reference implementation, which may speak a different protocol.
 */
function requireWholeContract(source: string, scenario: Scenario, given: readonly string[]): void {
  const { exports = [], isVariant = false } = scenario.contract ?? {};
  const missing = exports.filter((name) => !given.includes(name));
  if (missing.length === exports.length) return;
  if (isVariant) {
    throw new UserCodeError(
      `${source}: ${scenario.name} runs a variant of the reference implementation, so it ` +
        'cannot run this file. Choose another scenario, or leave out --impl.',
    );
  }
  if (missing.length > 0) throw missingExports(source, scenario, missing);
}

function missingExports(source: string, { name }: Scenario, missing: readonly string[]): Error {
  return new UserCodeError(
    `${source} does not export ${missing.join(' and ')}, which ${name} needs. ` +
      '"faultlab init" writes a skeleton with the right exports.',
  );
}
