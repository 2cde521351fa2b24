/** Limits a coordinator to its own part of a machine, so that it cannot act as recovery does. */
import type { CommitRecords, FarmMachine } from './contract.ts';

const COMMIT_RECORDS: readonly (keyof CommitRecords)[] = [
  'LOCK',
  'COMMIT-BACKUP',
  'COMMIT-PRIMARY',
  'ABORT',
  'TRUNCATE',
];

/** Returns only the services of the contract. `write` rejects records that are not in Table 1. */
export function coordinatorServices(machine: FarmMachine): FarmMachine {
  return {
    env: machine.env,
    get configuration() {
      return machine.configuration;
    },
    get lease() {
      return machine.lease;
    },
    report: (event) => machine.report(event),
    regionOf: (key) => machine.regionOf(key),
    read: (key, done, isOver) => machine.read(key, done, isOver),
    write(type, contents, receivers, onAcked) {
      if (!COMMIT_RECORDS.includes(type)) {
        throw new TypeError(
          `a coordinator may not write "${type}"; use ${COMMIT_RECORDS.join(', ')}`,
        );
      }
      machine.write(type, contents, receivers, onAcked);
    },
  };
}
