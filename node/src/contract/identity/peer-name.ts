/** The name that an archive announces. To other archives it is untrusted text. Pure. */

/** In code points. */
export const ANNOUNCED_NAME_CHARS = 64;
const TITLE_CHARS = 200;
/** Longer input is cut before it is processed. */
const READ_CHARS = 1_024;
const SHORT_ID_CHARS = 12;

/** Controls, bidirectional and other formatting characters, and characters that are drawn as nothing. */
const INVISIBLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Co}\p{Default_Ignorable_Code_Point}\u2800]/gu;
/** Stacked combining marks cover the neighbouring lines. */
const STACKED_MARKS = /(\p{M}{3})\p{M}+/gu;

/** One short line of visible characters; `undefined` if the value is not text or has no letter or digit. */
export function cleanName(value: unknown): string | undefined {
  return cleanLine(value, ANNOUNCED_NAME_CHARS);
}

/** The same for the title of another archive's collection. */
export function cleanTitle(value: unknown): string | undefined {
  return cleanLine(value, TITLE_CHARS);
}

function cleanLine(value: unknown, chars: number): string | undefined {
  if (typeof value !== "string") return undefined;
  const visible = value.slice(0, READ_CHARS).replace(/\s/gu, " ").replace(INVISIBLE, "").normalize("NFC");
  const line = visible.replace(STACKED_MARKS, "$1").replace(/ +/g, " ").trim();
  const name = Array.from(line).slice(0, chars).join("").trim();
  return /[\p{L}\p{N}]/u.test(name) ? name : undefined;
}

/** Stands for a peer that has no name. */
export function shortId(nodeId: string): string {
  return `${nodeId.slice(0, SHORT_ID_CHARS)}…`;
}
