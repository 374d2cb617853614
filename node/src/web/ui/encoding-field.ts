/** Asks for the encoding of an uploaded list whose bytes do not tell it. Pure. */

import { catalog } from "./catalog.ts";
import { type FormValues, selectField } from "./form-controls.ts";
import type { Html } from "./html.ts";
import type { Language } from "./language.ts";

const TEXTS = catalog("encoding");

export const WESTERN_EUROPEAN = "windows-1252";

/** Those in which spreadsheets save CSV, by the names of their texts. */
const ENCODINGS = {
  western: WESTERN_EUROPEAN,
  mac: "macintosh",
  central: "windows-1250",
  baltic: "windows-1257",
  cyrillic: "windows-1251",
  greek: "windows-1253",
  turkish: "windows-1254",
  hebrew: "windows-1255",
  arabic: "windows-1256",
  vietnamese: "windows-1258",
  thai: "windows-874",
  japanese: "shift_jis",
  simplified: "gb18030",
  traditional: "big5",
  korean: "euc-kr",
  wide: "utf-16le",
} as const;

/** @param isNeeded - the file is known not to be Unicode, so that is no choice */
export function encodingField(values: FormValues, language: Language, isNeeded = false): Html {
  const t = TEXTS[language];
  const options = Object.entries(ENCODINGS).map(
    ([name, label]) => [label, `${t.names[name as keyof typeof ENCODINGS]} (${label})`] as const,
  );
  const field = { name: "encoding", label: t.label, hint: isNeeded ? t.check : t.hint };
  return selectField(field, isNeeded ? options : [["", "Unicode"], ...options], values);
}
