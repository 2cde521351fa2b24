/**
 * The year of the course that a solution was written for. The editions of 2021 and 2022 have the
 * same layout and interfaces, so 2021 stands for both.
 */
export type Edition = 2020 | 2021 | 2023 | 2024 | 2025 | 2026;

/** Returns the name of an edition for messages. */
export function editionName(edition: Edition): string {
  return edition === 2021 ? '2021 or 2022' : String(edition);
}

/**
 * Converts a lab number from the current numbering, which Faultlab's scenarios use, to the
 * numbering of an edition. The single key/value server became lab 2 in 2024. Before that, Raft and
 * the later labs had numbers that were lower by one.
 */
export function labNumberIn(edition: Edition, lab: number): number {
  return edition < 2024 && lab > 2 ? lab - 1 : lab;
}
