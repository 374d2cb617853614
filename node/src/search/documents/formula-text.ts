/** Reads the characters of a formula of Equation Editor or MathType (the format MTEF, versions 2, 3 and 5). Pure. */

const RECORD = {
  end: 0,
  line: 1,
  character: 2,
  template: 3,
  pile: 4,
  matrix: 5,
  accent: 6,
  ruler: 7,
  font: 8,
  size: 9,
  colour: 15,
  colourName: 16,
  fontName: 17,
  preferences: 18,
  encoding: 19,
  extension: 100,
} as const;
const IS_MOVED = 8;
const LINE = { isEmpty: 1, hasRuler: 2, hasSpacing: 4 } as const;
const CHARACTER = { hasAccents: 1, hadAccents: 2, hasBytePlace: 4, hasWordPlace: 0x10, lacksCode: 0x20 } as const;
const COLOUR = { isCmyk: 1, hasName: 4 } as const;
/** A formula that fills a page has a few kilobytes. */
const MAX_BYTES = 1_024 * 1_024;

/** By the version of the format, the platform, the program and its version. */
export const isFormula = (data: Uint8Array): boolean =>
  /^0[235]0[01]0[01]0[1-9]/.test(Buffer.from(data.subarray(0, 4)).toString("hex"));

/** @throws if it is cut, or has an unknown record */
export function formulaText(data: Uint8Array): string {
  return new FormulaReader(Buffer.from(data.subarray(0, MAX_BYTES))).read();
}

class FormulaReader {
  readonly #data: Buffer;
  readonly #version: number;
  /** Five bytes name the version and the program. */
  #at = 5;
  /** Lists of records that have not ended. */
  #open = 1;
  #text = "";

  constructor(data: Buffer) {
    this.#data = data;
    this.#version = data.readUInt8(0);
  }

  read(): string {
    if (this.#version === 5) {
      this.#skipName();
      this.#skip(1);
    }
    while (this.#open > 0) this.#readRecord();
    // Spaces of various widths have codes for private use.
    return this.#text.replace(/[\p{Co}\p{Cc} ]+/gu, " ");
  }

  #readRecord(): void {
    const tag = this.#byte();
    const type = this.#version === 5 ? tag : tag & 0x0f;
    if (type === RECORD.end) this.#open -= 1;
    else if (type > RECORD.accent) this.#skipFormat(type);
    else this.#readContent(type, this.#version === 5 ? this.#byte() : tag >> 4);
    if (type === RECORD.end || type === RECORD.line) this.#text += " ";
  }

  #readContent(type: number, options: number): void {
    if (options & IS_MOVED && this.#word() === 0x8080) this.#skip(4);
    if (type === RECORD.character) this.#readCharacter(options);
    else if (type === RECORD.accent) this.#skip(1);
    else if (type === RECORD.template) this.#openTemplate();
    else if (type === RECORD.matrix) this.#openMatrix();
    else this.#openLines(type === RECORD.pile, options);
  }

  #readCharacter(options: number): void {
    const isLatest = this.#version === 5;
    this.#number();
    if (!(options & CHARACTER.lacksCode))
      this.#text += String.fromCharCode(this.#version === 2 ? this.#byte() : this.#word());
    if (isLatest && options & CHARACTER.hasBytePlace) this.#skip(1);
    if (options & CHARACTER.hasWordPlace) this.#skip(2);
    if (options & (isLatest ? CHARACTER.hasAccents : CHARACTER.hadAccents)) this.#open += 1;
  }

  #openTemplate(): void {
    this.#skip(1);
    const variation = this.#byte();
    this.#skip(this.#version === 5 && variation >= 0x80 ? 2 : 1);
    this.#open += 1;
  }

  #openMatrix(): void {
    this.#skip(3);
    // Each border of a row or column has two bits.
    for (const count of [this.#byte(), this.#byte()]) this.#skip(Math.ceil((count + 1) / 4));
    this.#open += 1;
  }

  #openLines(isPile: boolean, options: number): void {
    if (isPile || options & LINE.hasSpacing) this.#skip(2);
    // MathType writes this ruler without its tag.
    if (options & LINE.hasRuler && this.#data[this.#at] !== RECORD.ruler) this.#skipFormat(RECORD.ruler);
    if (isPile || !(options & LINE.isEmpty)) this.#open += 1;
  }

  #skipFormat(type: number): void {
    if (type === RECORD.ruler) this.#skip(3 * this.#byte());
    else if (type === RECORD.size) this.#skip({ 100: 3, 101: 2 }[this.#byte()] ?? 1);
    else if (type === RECORD.font) this.#skip(2);
    else if (type >= RECORD.colour) this.#skipDefinition(type);
    if (type === RECORD.font && this.#version < 5) this.#skipName();
  }

  #skipDefinition(type: number): void {
    if (type >= RECORD.extension) this.#skip(this.#number());
    else if (type === RECORD.colour || type === RECORD.fontName) this.#number();
    else if (type === RECORD.colourName) this.#skipColour();
    else if (type === RECORD.preferences) this.#skipPreferences();
    else if (type !== RECORD.encoding) throw new Error("a formula is damaged");
    if (type === RECORD.fontName || type === RECORD.encoding) this.#skipName();
  }

  #skipColour(): void {
    const options = this.#byte();
    this.#skip(options & COLOUR.isCmyk ? 8 : 6);
    if (options & COLOUR.hasName) this.#skipName();
  }

  /** Sizes, spacings and styles. */
  #skipPreferences(): void {
    this.#skip(1);
    this.#skipLengths();
    this.#skipLengths();
    for (let styles = this.#byte(); styles > 0; styles -= 1) if (this.#number() !== 0) this.#skip(1);
  }

  /** Their digits have four bits, and 15 ends each length. */
  #skipLengths(): void {
    for (let left = this.#byte(); left > 0;) {
      const digits = this.#byte();
      left -= Number(digits >> 4 === 15) + Number((digits & 15) === 15);
    }
  }

  #skipName(): void {
    const end = this.#data.indexOf(0, this.#at);
    this.#at = end < 0 ? this.#data.length : end + 1;
  }

  #skip(bytes: number): void {
    this.#at += bytes;
  }

  #byte(): number {
    this.#at += 1;
    return this.#data.readUInt8(this.#at - 1);
  }

  #word(): number {
    return this.#byte() | (this.#byte() << 8);
  }

  #number(): number {
    const small = this.#byte();
    return small === 0xff ? this.#word() : small;
  }
}
