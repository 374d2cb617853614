/** The parts of RTF files that anydoc leaves out. A source has one character for each byte of the file. Pure. */

const REMARK = /\{\s{0,8}(?:\\\*\s{0,8})?\\(?:(?:header|footer)[lrf]?|annotation|shptxt)(?![a-z])/g;
const WORD_ART = /\{\\sn gtextUNICODE\}\s{0,8}\{\\sv(?![a-z])/g;
/** Later versions of Word repeat their text boxes in this form of Word 95. */
const EARLY_TEXT_BOX = /\{\\dptxbxtext(?![a-z])/g;
const NOTE = "{\\footnote";

/** Turns headers, footers, comments, text boxes and decorative text into footnotes. */
export function rtfWithNotes(source: string): Buffer {
  const boxed = source.includes("\\shptxt") ? source : source.replace(EARLY_TEXT_BOX, NOTE);
  return Buffer.from(boxed.replace(REMARK, NOTE).replace(WORD_ART, NOTE), "latin1");
}

interface Token {
  readonly text: string;
  readonly start: number;
  readonly end: number;
  /** The number of groups that are open after it. */
  readonly depth: number;
}

/** @param others - the control words to find besides braces, escaped characters and binary data */
function* tokensOf(source: string, others: RegExp): Generator<Token, void> {
  const pattern = new RegExp(String.raw`[{}]|\\[\\{}]|\\bin(\d{1,10}) ?|${others.source}`, "g");
  let depth = 0;
  for (let match = pattern.exec(source); match !== null; match = pattern.exec(source)) {
    const [text, binaryBytes = 0] = match;
    pattern.lastIndex += Number(binaryBytes);
    depth += Number(text === "{") - Number(text === "}");
    yield { text, start: match.index, end: pattern.lastIndex, depth };
  }
}

/** The sources of the embedded objects, each with its closing brace, and whether the end of the file is missing. */
export function rtfParts(source: string): { readonly objects: readonly string[]; readonly isCut: boolean } {
  const objects: string[] = [];
  let object: Token | undefined;
  let isCut = true;
  for (const token of tokensOf(source, /\\objdata(?![a-z])/)) {
    if (token.text === "\\objdata") object ??= token;
    if (token.depth === 0) isCut = false;
    if (object === undefined || token.depth >= object.depth) continue;
    objects.push(source.slice(object.end, token.end));
    object = undefined;
  }
  return { objects, isCut };
}

/** The data is hexadecimal or binary. Groups inside of it are no part of it. */
export function rtfObjectData(object: string): Buffer {
  const data = Buffer.alloc(object.length);
  let length = 0;
  let previous = { end: 0, depth: 0 };
  for (const token of tokensOf(object, /\\[a-z]{1,32}-?\d{0,10}/)) {
    if (previous.depth === 0) {
      length += data.write(object.slice(previous.end, token.start).replace(/\s+/g, ""), length, "hex");
      length += data.write(object.slice(token.start + token.text.length, token.end), length, "latin1");
    }
    previous = token;
  }
  return data.subarray(0, length);
}
