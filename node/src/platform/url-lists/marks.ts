/** Reads the columns in which the spreadsheets of other services mark a seed as private or inactive. Pure. */

/** Only the letters and digits of a word, without case and accents. */
export const plainWord = (text: string): string =>
  text
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, "");

export type Mark = "private" | "inactive";

interface Marking {
  readonly marks: Mark;
  readonly heading: RegExp;
  /** Tests a filled cell, as `plainWord` returns it. */
  readonly applies: (word: string) => boolean;
}

const YES = /^(?:y|yes|true|1|x|on|ja|j|wahr|oui)$/;
const NO = /^(?:n|no|false|0|off|nein|falsch|non)$/;
const OPEN = /^(?:public|open|openaccess|published|visible|unrestricted|all|everyone|none|offentlich|frei|sichtbar)$/;
const CLOSED = /^(?:privat|restricted|hidden|staff|intern|closed|dark|embargo|confidential|not?npublic|gesperrt)/;
const STOPPED = /^(?:inactive|inaktiv|disabled|deactivated)$/;

/** A word that is not known to mean public counts as private, because a trial can be kept. */
const MARKINGS: readonly Marking[] = [
  {
    marks: "private",
    heading:
      /^(?:seed|is)?(?:access(?:level|rights|type)?|visibility|visible|public|publicprivate|privatepublic|publiclyvisible|publish(?:ed)?|zugang|zugriff|sichtbar(?:keit)?|offentlich)$/,
    applies: (word) => !YES.test(word) && !OPEN.test(word),
  },
  {
    marks: "private",
    heading: /^(?:seed|is|access)?(?:private?|privacy|restricted|restrictions?|hidden|confidential|gesperrt)$/,
    applies: (word) => !NO.test(word) && !OPEN.test(word),
  },
  { marks: "private", heading: /^(?:seed)?status$/, applies: (word) => CLOSED.test(word) },
  { marks: "inactive", heading: /^(?:seed)?status$/, applies: (word) => STOPPED.test(word) },
  {
    marks: "inactive",
    heading: /^(?:seed|is)?(?:active|aktiv)$/,
    applies: (word) => NO.test(word) || STOPPED.test(word),
  },
];

/** @param heading - as `plainWord` returns it */
export const markingsOf = (heading: string): readonly Marking[] => MARKINGS.filter((one) => one.heading.test(heading));

export function marksOf(markings: readonly Marking[], cell: string): readonly Mark[] {
  const word = markings.length === 0 ? "" : plainWord(cell.slice(0, 100));
  return markings.flatMap(({ marks, applies }) => (word !== "" && applies(word) ? marks : []));
}

/** @returns whether a row below these headings is marked as private */
export function privateRows(headings: readonly string[]): (cells: readonly string[]) => boolean {
  const columns = headings.map((heading, at) => ({ at, markings: markingsOf(plainWord(heading.slice(0, 100))) }));
  const marking = columns.filter(({ markings }) => markings.length > 0);
  return (cells) => marking.some(({ at, markings }) => marksOf(markings, cells[at] ?? "").includes("private"));
}
