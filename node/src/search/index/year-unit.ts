/** The year of a capture time, which the index stores as a number of fourteen digits. */

export const YEAR_UNIT = 10_000_000_000;

export const yearOf = (time: number): number => Math.floor(time / YEAR_UNIT);
