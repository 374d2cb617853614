/** Why the full-text index lacks some or all of the text of a capture. Codes are stable: add, never rename. */

export const OMISSIONS = {
  "too-long": "its text is longer than the limit",
  "too-large": "it is too large, or needs too much memory",
  "too-deep": "its parts are nested too deeply",
  "too-slow": "reading it takes too much processor time",
  "no-space": "the volume had no space to unpack it",
  encrypted: "it is encrypted",
  damaged: "all or part of it is damaged, missing, or in an unknown format",
  "no-text": "it has pages with only pictures, as a scan does",
} as const;

export type Omission = keyof typeof OMISSIONS;
export const OMISSION_CODES = Object.keys(OMISSIONS) as Omission[];

/** `undefined` for no code. One that this version does not know still says that text is missing. */
export function parseOmission(code: unknown): Omission | undefined {
  if (typeof code !== "string") return undefined;
  return Object.hasOwn(OMISSIONS, code) ? (code as Omission) : "damaged";
}
