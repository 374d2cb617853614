/** Words what a reader must know of a page that is not quite what was asked for. Pure. */
import { spelledLike } from "../../archive/captures/capture-choice.ts";
import { withoutSession } from "../../archive/captures/session-ids.ts";
import type { SiteView } from "../../contract/site-host.ts";
import type { Substitution } from "../../contract/substitution.ts";
import { de } from "../sites/toolbar.de.ts";
import { en } from "../sites/toolbar.en.ts";

const timeOf = (timestamp: string): string => timestamp.replace(/(....)(..)(..)(..)(..)(..)/, "$1-$2-$3 $4:$5:$6 UTC");

/** @returns the sentences by language */
export function substituteNotes(shown: Substitution & { readonly timestamp: string }) {
  const { insteadOf, variant, timestamp } = shown;
  const notesIn = (texts: typeof en): readonly string[] => {
    const replaced =
      insteadOf &&
      texts[insteadOf.reason].replace("{asked}", timeOf(insteadOf.timestamp)).replace("{shown}", timeOf(timestamp));
    return [replaced ?? [], variant === "other" ? texts.otherRequest : []].flat();
  };
  return { en: notesIn(en), de: notesIn(de) };
}

export function isOtherUrl(requested: string, captured: string): boolean {
  return !spelledLike(withoutSession(requested))({ url: withoutSession(captured) });
}

interface ShownPage {
  readonly place: { readonly url: string; readonly timestamp: string };
  readonly requested?: { readonly url: string } | undefined;
  readonly isTruncated?: boolean;
  readonly substitution?: Substitution | undefined;
  readonly site?: SiteView | undefined;
}

/**
 * What a page says of itself where no toolbar does: in inner frames, and at bare `mp_` addresses.
 *
 * @returns `undefined` for a complete capture of the requested URL and time
 */
export function noticeOf({ place, requested = place, isTruncated = false, substitution, site }: ShownPage) {
  const isOther = isOtherUrl(requested.url, place.url);
  if (!isOther && !isTruncated && substitution === undefined) return undefined;
  const notes = substituteNotes({ ...substitution, timestamp: place.timestamp });
  const linesIn = ({ otherUrl, truncated }: typeof en) =>
    [isOther ? otherUrl.split("{url}").join(place.url) : [], isTruncated ? truncated : []].flat();
  return {
    lines: { en: [...linesIn(en), ...notes.en], de: [...linesIn(de), ...notes.de] },
    archive: site?.space.archive,
  };
}

/** The texts of `in-page-notice.js` that are the same in every page, as code in ASCII. */
export function noticeTextsCode(): string {
  const textsIn = ({ label, hide, otherPicture, otherData }: typeof en) => ({ label, hide, otherPicture, otherData });
  const json = JSON.stringify({ en: textsIn(en), de: textsIn(de) });
  const escaped = (char: string) => `\\u${char.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `const NOTICE_TEXTS = ${json.replace(/[^ -~]/g, escaped)};\n`;
}
