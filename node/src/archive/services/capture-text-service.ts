/** The interface for the text of captures, and for how it changed. It is a part of `archive.ts`. */
import type { ListedCapture, RawCaptureService } from "./raw-capture-service.ts";
import type { View } from "./view.ts";

export type BlockKind = "title" | "h1" | "h2" | "h3" | "paragraph" | "item" | "quote" | "row" | "code";

/** A heading, paragraph or the like. Its text is not empty, and has single spaces and no line breaks. */
export interface TextBlock {
  readonly kind: BlockKind;
  readonly text: string;
}

export interface PageLink {
  /** Where its text ends: the length of all text up to there, by `lengthInFlow`. */
  readonly at: number;
  /** Equal for addresses of the same target. */
  readonly key: string;
  /** An absolute URL. Untrusted. */
  readonly target: string;
}

/** What a reader sees of a capture. */
export interface ComparedText {
  /** In reading order. */
  readonly blocks: readonly TextBlock[];
  /** In reading order. */
  readonly links: readonly PageLink[];
  /** Its blocks are elements, or lines. Of `printed` lines, the hyphens at line breaks have been removed. */
  readonly layout: "elements" | "lines" | "printed";
  /** The page has more text than was captured or read. */
  readonly isCut: boolean;
}

export interface CaptureText extends ComparedText {
  /** Of a PDF or office file, as in search hits. It is not compared. Untrusted; may be empty. */
  readonly title?: string;
  /** Equal for captures with the same blocks and links, whatever their markup. */
  readonly id: string;
  /** The capture lacks its end, so that even one with the same bytes may be of another page. */
  readonly isRecordedInPart?: boolean;
}

/**
 * - `no-text`: an image, for example
 * - `unreadable`: damaged or too large
 * - `truncated`: the answer depends on a part that was not captured, or that exceeds a limit
 * - `unavailable`: not held, not visible, or its holder does not answer
 */
export type TextGap = "no-text" | "unreadable" | "truncated" | "unavailable";

export interface ChangeAmount {
  /** The share of the characters of both texts and of changed links that was added or removed. 0 only if nothing was. */
  readonly share: number;
  readonly addedWords: number;
  readonly removedWords: number;
  /** Places in unchanged text where a link has another target, is new, or is gone. */
  readonly changedLinks: number;
  /** Only parts were compared. */
  readonly isCut: boolean;
}

export interface StatusChange {
  readonly before: number;
  readonly after: number;
}

/** A redirect that differs from the capture before it, or the page that follows a redirect. */
export interface Move {
  readonly capture: ListedCapture;
  /** Time of the capture before it. */
  readonly previous: string;
  /** `undefined` if only the target changed. */
  readonly status: StatusChange | undefined;
}

export interface TextPart {
  readonly change: "same" | "added" | "removed";
  readonly text: string;
  /** Set if the part is not text of the page, but the target of the link before it. */
  readonly link?: string;
}

export interface ComparedBlock {
  readonly kind: BlockKind;
  readonly change: TextPart["change"] | "edited";
  /** Only an edited block has several. */
  readonly parts: readonly TextPart[];
}

export interface TextDifference {
  readonly amount: ChangeAmount;
  /** The blocks of both texts, in reading order. */
  readonly blocks: readonly ComparedBlock[];
}

/** Where captures are opened. The restrictions of the view apply, also to what is cached. */
export interface TextOrigin {
  readonly captures: RawCaptureService;
  readonly view: View;
}

export type WantedText = Pick<ListedCapture, "url" | "timestamp"> &
  Partial<Pick<ListedCapture, "collection" | "heldBy">>;

/** `pending`: there was no time to find out. */
export type UnknownText = TextGap | "pending";

/** The texts of one page over time. When its time is used up, it gives only cached results. */
export interface TextHistory {
  /** Oldest first, one for each second, without redirects. `at` is an index into them. */
  readonly captures: readonly ListedCapture[];
  /** By time, oldest first. */
  readonly moves: ReadonlyMap<string, Move>;
  /** The difference to the capture before it, or to the one at `since`. No change is known only of whole texts. */
  change(at: number, since?: number): Promise<ChangeAmount | UnknownText>;
  /** `undefined` if both have the same HTTP status, or one has none. */
  statusChange(at: number, since?: number): StatusChange | undefined;
  /** Why its whole text is not known; `undefined` if it is. */
  gap(at: number): Promise<UnknownText | undefined>;
  /** Ignores case, punctuation and spacing. */
  contains(at: number, phrase: string): Promise<boolean | UnknownText>;
  /** Whether another attempt is likely to leave fewer results pending. */
  readonly isAdvancing: boolean;
}

export interface CaptureTextService {
  /**
   * The text of the capture with exactly this time.
   *
   * @throws {ThreadError} `OVERLOADED`
   */
  read(origin: TextOrigin, capture: WantedText, signal: AbortSignal): Promise<CaptureText | TextGap>;
  difference(before: CaptureText, after: CaptureText, signal: AbortSignal): Promise<TextDifference>;
  /** @param listed - the captures of one URL that the view shows now, oldest first */
  history(origin: TextOrigin, listed: readonly ListedCapture[], budgetMs: number, signal: AbortSignal): TextHistory;
}
