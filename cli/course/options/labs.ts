/** Parses `--lab`, which can be repeated and takes lists such as `3A,3B`. */
import type { Pack } from '../../../framework/pack/pack.ts';
import { systemNamed } from '../../../framework/pack/registry.ts';
import { labsAndParts, suiteOf } from '../../../scenarios/suite.ts';
import { UsageError } from '../../../framework/common/usage-error.ts';
import { numberOfLab } from '../../options/lab-names.ts';

/** Returns the distinct names in the values of `--lab`. */
export function splitLabs(values: readonly string[]): string[] {
  return [...new Set(values.flatMap((value) => value.split(',').map((name) => name.trim())))];
}

/** Returns a lab's current name in lower case. Until 2023, Raft's parts were called 2A to 2D. */
export function currentLabName(name: string): string {
  return name.toLowerCase().replace(/^2(?=[a-d]$)/, '3');
}

/** Returns the names of the labs and of their parts, such as `3` and `3A`. */
function labsAndPartsOf(packs: readonly Pack[]): string[] {
  const names = packs.flatMap(({ lab, labParts = [] }) =>
    lab === undefined ? [] : [String(lab), ...labParts.map(({ name }) => name)],
  );
  return [...new Set([...names, ...labsAndParts(suiteOf(packs))])];
}

/** @throws UsageError if a name is not a lab, a part of a lab or a system of these packs */
export function parseLabs(packs: readonly Pack[], values: readonly string[]): string[] {
  const systems = packs.filter(({ lab }) => lab === undefined).map(({ name }) => name);
  const known = [...labsAndPartsOf(packs), ...systems];
  return splitLabs(values).map((name) => {
    const wanted = systemNamed(packs, currentLabName(name));
    const isNamed = (one: string): boolean => one.toLowerCase() === wanted;
    const lab = known.find(isNamed) ?? known.find((one) => one === numberOfLab(name));
    if (lab !== undefined) return lab;
    throw new UsageError(`--lab: there is no lab ${name}; there are ${known.join(', ')}`);
  });
}
