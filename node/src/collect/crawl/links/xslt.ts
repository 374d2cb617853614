/** Finds the style sheets of XML documents, and the files that XSLT sheets load. Pure. */
import { decodeXML } from "entities";

type Attributes = Readonly<Record<string, string | undefined>>;

const MAX_INSTRUCTION_CHARS = 4_096;
/** A call whose argument is one literal string. */
const DOCUMENT_CALL = /\bdocument\(\s{0,20}(?:'([^']{1,2048})'|"([^"]{1,2048})")\s{0,20}\)/g;

/** @param instruction - a processing instruction, from its first question mark or its name on */
export function styleSheetOf(instruction: string): { readonly link: string; readonly isXslt: boolean } | undefined {
  if (!/^\??xml-stylesheet\s/.test(instruction)) return undefined;
  const text = instruction.slice(0, MAX_INSTRUCTION_CHARS);
  const [, double, single] = /\shref\s?=\s?(?:"([^"]*)"|'([^']*)')/.exec(text) ?? [];
  const link = double ?? single;
  return link === undefined ? undefined : { link: decodeXML(link), isXslt: !/text\/css/i.test(text) };
}

/** The sheets and documents that an element of a sheet loads. They are relative to the sheet. */
export function sheetUrls(name: string, attributes: Attributes): readonly string[] {
  if (/:(?:import|include)$/.test(name)) return attributes["href"] === undefined ? [] : [attributes["href"]];
  return Object.values(attributes).flatMap((value = "") =>
    Array.from(value.matchAll(DOCUMENT_CALL), ([, single, double]) => single ?? double ?? ""),
  );
}

/** Without the attributes that the transformation computes. Only a browser finds their values. */
export const asResultElement = (attributes: Attributes): Attributes =>
  Object.fromEntries(Object.entries(attributes).filter(([, value]) => value?.includes("{") !== true));
