/** Text extracted from a PDF or an office document. */
import type { Omission } from "../../model/search/text-omissions.ts";

export interface DocumentText {
  /** Empty if the document has none. */
  readonly title: string;
  readonly headings: string;
  readonly body: string;
  /** As declared by the document, with or without a region. */
  readonly language: string | undefined;
  /** Text that is hidden. */
  readonly concealed?: string;
  /** Other readings of words (`raised-text.ts`). */
  readonly variants?: string;
  /** Why some or all of the text is missing. */
  readonly omission?: Omission;
}

export function unreadText(omission: Omission): DocumentText {
  return { title: "", headings: "", body: "", language: undefined, omission };
}

/** What a document says about itself. */
export type DocumentProperties = Pick<DocumentText, "title" | "language">;

/** Limits for reading one document. Text found before a limit is reached is kept. */
export interface ReadingLimits {
  readonly bodyChars: number;
  readonly headingChars: number;
  readonly titleChars: number;
  /** Whether the deadline has passed. */
  readonly isLate: () => boolean;
  /** Asked before each step that the main text does not need: embedded files and hidden cells. */
  readonly admitExtra?: () => boolean;
}

/** Default titles that programs generate, and source file names. */
const GENERIC_TITLES =
  /^(?:untitled|unbenannt|sans titre|microsoft (?:word|powerpoint|excel)\b.*|powerpoint[ -]pr[eä]sentation|(?:slide|folie|document|dokument|layout|print) ?\d*|.*\.(?:docx?|rtf|odt|indd|qxd|p65|pmd|pdf|tex|dvi|e?ps|wpd|pptx?|odp|xlsx?|ods|html?|cdr|ai|pub))$/i;

/** The cleaned-up title; empty if it does not describe the document. */
export function usefulTitle(title: unknown, maxChars: number): string {
  const plain =
    typeof title === "string"
      ? title
          .slice(0, maxChars)
          .replace(/[\s\0]+/g, " ")
          .trim()
      : "";
  return /\p{L}/u.test(plain) && !GENERIC_TITLES.test(plain) ? plain : "";
}
