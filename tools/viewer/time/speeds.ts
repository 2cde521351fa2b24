/** The playback speeds of every view, as multiples of the normal speed, in ascending order. */
export const SPEEDS: readonly number[] = [0.25, 0.5, 1, 2, 4, 8];
