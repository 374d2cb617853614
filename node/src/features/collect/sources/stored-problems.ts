/** What the stored problem of a source's file says to programs. Only its text is stored, so this wording is a format. Pure. */

const NOT_STORED = "not stored: ";

/** The problem of a file that was rejected. */
export const notStored = (reason: string): string => `${NOT_STORED}${reason}`;
export const isNotStored = (problem: string): boolean => problem.startsWith(NOT_STORED);

/** Only earlier versions wrote this: they gave up after a fixed time. The archive reads such a file again by itself. */
export const isOnlyTimedOut = (problem: string): boolean => /^[^;]*: reading took longer than \d+ s$/.test(problem);
/** SQL: the column `problem` has that text, possibly among others. */
export const HAS_TIMED_OUT = "problem GLOB '*: reading took longer than [0-9]*'";
