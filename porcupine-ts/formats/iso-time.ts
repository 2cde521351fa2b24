/** Reads ISO 8601 times. `Date` would drop all digits below a millisecond. */

const DATE = /(\d{4})-(\d\d)-(\d\d)/;
const TIME = /([01]\d|2[0-3]):([0-5]\d):([0-5]\d)(?:[.,](\d{1,30}))?/;
const ZONE = /(Z|([+-])(\d\d):?(\d\d)?)/;
const ISO_TIME = new RegExp(`^${DATE.source}[T ]${TIME.source} ?${ZONE.source}?$`, 'i');

/** The number `digits * 10^exponent`. An ISO time is in seconds since 1970, and sets `hasZone`. */
export interface Decimal {
  readonly digits: bigint;
  readonly exponent: number;
  readonly hasZone?: boolean;
}

/** Returns undefined unless the text is a valid date and time. One without a zone counts as UTC. */
export function parseIsoTime(text: unknown): Decimal | undefined {
  const found = typeof text === 'string' ? ISO_TIME.exec(text) : null;
  if (found === null) return undefined;
  const [year = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = found
    .slice(1, 7)
    .map(Number);
  const [fraction = '', zone, sign, zoneHours = '0', zoneMinutes = '0'] = found.slice(7);
  const first = daysBefore(year, month);
  if (month < 1 || month > 12 || day < 1 || first + day > daysBefore(year, month + 1))
    return undefined;
  const offset = (sign === '-' ? -1 : 1) * (60 * Number(zoneHours) + Number(zoneMinutes));
  const seconds = 60 * (60 * (24 * (first + day - 1) + hour) + minute - offset) + second;
  return {
    digits: BigInt(seconds) * 10n ** BigInt(fraction.length) + BigInt(`0${fraction}`),
    exponent: -fraction.length,
    hasZone: zone !== undefined,
  };
}

/** Returns the number of days from 1970 to the first day of a month, which may be the 13th. */
function daysBefore(year: number, month: number): number {
  // Start the year in March, so that the leap day is its last day.
  const years = month <= 2 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  const months = month <= 2 ? month + 9 : month - 3;
  return 365 * years + leapDays + Math.floor((153 * months + 2) / 5) - 719_468;
}
