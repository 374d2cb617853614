/** Collects the text of a document and of those embedded in it, within the limits. It notes why text is left out. */
import type { Omission } from "../../model/search/text-omissions.ts";
import { levelText, unnumberedWords } from "../text/raised-text.ts";
import type { DocumentText, ReadingLimits } from "./document-text.ts";
import { DocumentError, omissionOf } from "./errors.ts";

/** A report may have an attachment that has a table. */
const MAX_DEPTH = 2;

type ReadInto = (document: Uint8Array, draft: DocumentDraft) => Promise<unknown>;

export class DocumentDraft {
  readonly limits: ReadingLimits;
  readonly #readInto: ReadInto;
  readonly #body: string[] = [];
  readonly #headings: string[] = [];
  readonly #concealed: string[] = [];
  #bodyChars = 0;
  #headingChars = 0;
  #concealedChars = 0;
  #depth = 0;
  #isLate = false;
  #hasUnformatted = false;
  #omission: Omission | undefined;

  constructor(limits: ReadingLimits, readInto: ReadInto) {
    this.limits = limits;
    this.#readInto = readInto;
  }

  get isEmpty(): boolean {
    return this.#bodyChars === 0;
  }

  /** Whether an embedded document is being read. */
  get isEmbedded(): boolean {
    return this.#depth > 0;
  }

  /** Whether a limit is reached. Ask only before more is read, because the rest then counts as left out. */
  readonly isDone = (): boolean => {
    const isFull = this.#bodyChars >= this.limits.bodyChars;
    this.#isLate ||= !isFull && this.limits.isLate();
    if (isFull || this.#isLate) this.omit(isFull ? "too-long" : "too-slow");
    return isFull || this.#isLate;
  };

  /** Whether to take a step that the main text does not need. Ask only right before it. */
  readonly admitExtra = (): boolean => this.limits.admitExtra?.() ?? true;

  /** The first cause is kept. But `too-slow` leads to another attempt, and `no-text` says that all text was read. */
  omit(omission: Omission | undefined): void {
    const isReplaced = this.#omission === undefined || this.#omission === "no-text" || omission === "too-slow";
    if (isReplaced && omission !== undefined) this.#omission = omission;
  }

  /** @param lines - may have the marks of `raised-text.ts` */
  add(lines: string): void {
    const text = lines.trim();
    if (text === "") return;
    if (this.#bodyChars >= this.limits.bodyChars) this.omit("too-long");
    else this.#body.push(text);
    this.#bodyChars += text.length;
  }

  /** Adds lines of which it is not known where they have superscripts. */
  addUnformatted(lines: string): void {
    this.#hasUnformatted = true;
    this.add(lines);
  }

  /** Gives weight to a text that was added. */
  addHeading(lines: string): void {
    const text = lines.trim();
    if (text === "" || this.#headingChars >= this.limits.headingChars) return;
    this.#headings.push(text);
    this.#headingChars += text.length;
  }

  conceal(text: string): void {
    const room = Math.max(0, this.limits.bodyChars - this.#concealedChars);
    if (text.length > room) this.omit("too-long");
    if (text !== "" && room > 0) this.#concealed.push(text.slice(0, room));
    this.#concealedChars += text.length;
  }

  /** Adds the text of an embedded file. */
  addEmbedded(load: () => Promise<Uint8Array>): Promise<void> {
    return this.readEmbedded(async () => this.addFile(await load()));
  }

  /** Adds the text of a file at the current depth. */
  async addFile(file: Uint8Array): Promise<void> {
    await this.#readInto(new Uint8Array(file), this);
  }

  /** Reads an embedded document one level deeper. An unreadable one does not affect the others. */
  async readEmbedded(read: () => Promise<void>): Promise<void> {
    if (this.isDone() || !this.admitExtra()) return;
    if (this.#depth >= MAX_DEPTH) return this.omit("too-deep");
    this.#depth += 1;
    try {
      await read();
    } catch (error) {
      if (error instanceof DocumentError && error.code === "TOO_MUCH") throw error;
      this.omit(omissionOf(error));
    } finally {
      this.#depth -= 1;
    }
  }

  result(): Omit<DocumentText, "title" | "language"> {
    const { bodyChars, headingChars } = this.limits;
    const { text, variants: raised } = levelText(this.#body.join("\n"));
    if (text.length > bodyChars) this.omit("too-long");
    const concealed = this.#concealed.join("\n");
    const variants = `${raised} ${this.#hasUnformatted ? unnumberedWords(text) : ""}`.trim();
    return {
      body: text.slice(0, bodyChars),
      headings: levelText(this.#headings.join("\n")).text.slice(0, headingChars),
      ...(concealed !== "" && { concealed }),
      ...(variants !== "" && { variants }),
      ...(this.#omission && { omission: this.#omission }),
    };
  }
}
