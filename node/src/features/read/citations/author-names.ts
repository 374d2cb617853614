/** Divides the names of persons for references. A name that may be that of an organisation stays whole. Pure. */
import type { Author } from "../../../archive/services/page-service.ts";

export interface Name {
  /** The whole name, if it is not divided. */
  readonly family: string;
  readonly given?: string;
}

/** Pages declare these as persons too. */
const ORGANISATION =
  /[&\d()]|\b(?:and|und|of|for|the|inc|ltd|llc|gmbh|team|staff|group|council|committee|consortium|collaboration|news|editor\w*|redaktion|universit\S+|institut\w*|organi[sz]ation|association|society|library|museum)\b/i;
const INVERTED = /^([^,]+), ?([^,]+)$/;
/** Particles such as `van der` belong to the family name. */
const IN_ORDER = /^(\p{Lu}[^\s,]*(?: \p{Lu}[^\s,]*){0,2}) ((?:\p{Ll}+ ){0,2}\p{Lu}[^\s,]*\p{Ll})$/u;

export function nameOf({ name, kind }: Author): Name {
  if (kind === "organisation" || ORGANISATION.test(name)) return { family: name };
  const [, family, given] = INVERTED.exec(name) ?? [];
  if (family !== undefined && given !== undefined) {
    const mayBeList = kind !== "person" && family.includes(" ") && given.includes(" ");
    return mayBeList ? { family: name } : { family, given };
  }
  const [, first, last] = (kind === "person" && IN_ORDER.exec(name)) || [];
  return first === undefined || last === undefined ? { family: name } : { family: last, given: first };
}

/** `Smith, Jane`. */
export const inverted = ({ family, given }: Name): string => (given === undefined ? family : `${family}, ${given}`);

/** `Jane Smith`. */
export const inOrder = ({ family, given }: Name): string => (given === undefined ? family : `${given} ${family}`);

/** `Sartre, J.-P.` */
export function withInitials(name: Name): string {
  const given = name.given?.replace(/(\p{Lu}\p{M}*)[\p{Ll}\p{M}]*\.?/gu, "$1.").replace(/\.(?=\p{Lu})/gu, ". ");
  return inverted(given === undefined ? name : { ...name, given });
}
