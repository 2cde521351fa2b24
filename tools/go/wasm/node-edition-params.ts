/** Adapts the scenarios to the course year and the constants of a solution. */
import type { UserCode } from '../../../framework/loader/user-code/node-user-code.ts';
import { editionName } from '../build/edition.ts';
import type { LabModule } from '../build/node-module.ts';
import { readPackage } from '../build/node-sources.ts';
import { functionsIn, integerConstantIn } from '../build/source-text.ts';

/** Sets the `edition` parameter, in scenarios that have one, to match the solution's year. */
export function editionParam({ edition }: LabModule): UserCode['needs'] {
  const why = `the solution is for the ${editionName(edition)} edition of the course`;
  return { param: 'edition', value: edition, why };
}

/** Returns a pattern for the names of the files that the tests of lab 1 read as the output. */
export function outputPattern({ root, edition }: LabModule): RegExp {
  // Before 2026, the course's script test-mr.sh reads every file that matches mr-out*.
  if (edition < 2026) return /^mr-out[^/]*$/;
  // The Go tests of 2026 read only mr-out-[0-9], so they overlook mr-out-10.
  const readsOneDigit = readPackage(root, 'mr').some((file) => file.includes('`mr-out-[0-9]`'));
  return readsOneDigit ? /^mr-out-\d$/ : /^mr-out-\d+$/;
}

/** Returns the coordinator's address, which only the tests of 2026 pass to a solution. */
export function coordinatorAddress({ root }: Pick<LabModule, 'root'>): string {
  // Students on Windows change the tests' helper to return a TCP address.
  const usesTcp = readPackage(root, 'mr').some((source) =>
    functionsIn(source).some(
      ({ name, start, end }) =>
        name === 'coordinatorSock' && /"(127\.0\.0\.1|localhost):/.test(source.slice(start, end)),
    ),
  );
  return usesTcp ? '127.0.0.1:20000' : '/var/tmp/mr-socket';
}

/** Returns the constant `NShards` of lab 5, or undefined if it is not a plain number. */
export function shardCount({ root, edition }: LabModule): number | undefined {
  const folders = edition < 2025 ? ['shardctrler', 'shardmaster'] : ['shardkv1/shardcfg'];
  const sources = folders.flatMap((each) => readPackage(root, each));
  return integerConstantIn(sources.join('\n'), 'NShards');
}
