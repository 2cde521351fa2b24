/** Removes the column of wall times from the demo's table. The README leaves it out. */
export function withoutWallTimes(output: string): string {
  return output.replaceAll(/ +(wall|[\d.]+ (s|min))(?= {3}(verdict|pass)$)/gm, '');
}
