/** Of one wait. Several nodes may start at once, on a machine that is shared. */
export const DEADLINE_MS = 300_000;
