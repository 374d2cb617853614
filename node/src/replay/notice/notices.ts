/** Words what a reader must know of a page that is not quite what was asked for. Pure. */

import { spelledLike } from "../../archive/captures/capture-choice.ts";
import { withoutSession } from "../../archive/captures/session-ids.ts";
import type { NoticeTexts, ReplayTexts } from "../../archive/services/page-service.ts";
import type { SiteView } from "../../model/replay/site-host.ts";
import type { Substitution } from "../../model/replay/substitution.ts";

const timeOf = (timestamp: string): string => timestamp.replace(/(....)(..)(..)(..)(..)(..)/, "$1-$2-$3 $4:$5:$6 UTC");

export function inEachLanguage<T>(
  texts: ReplayTexts | undefined,
  create: (texts: NoticeTexts) => T,
): Record<string, T> {
  return Object.fromEntries(Object.entries(texts?.byTag ?? {}).map(([tag, ofTag]) => [tag, create(ofTag)]));
}

export function substituteNotes(
  shown: Substitution & { readonly timestamp: string },
  texts: NoticeTexts,
): readonly string[] {
  const { insteadOf, variant, timestamp } = shown;
  const replaced =
    insteadOf &&
    texts[insteadOf.reason].replace("{asked}", timeOf(insteadOf.timestamp)).replace("{shown}", timeOf(timestamp));
  return [replaced ?? [], variant === "other" ? texts.otherRequest : []].flat();
}

export function isOtherUrl(requested: string, captured: string): boolean {
  return !spelledLike(withoutSession(requested))({ url: withoutSession(captured) });
}

interface ShownPage {
  readonly texts?: ReplayTexts | undefined;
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
export function noticeOf({ place, requested = place, isTruncated = false, substitution, site, texts }: ShownPage) {
  const isOther = isOtherUrl(requested.url, place.url);
  if (!isOther && !isTruncated && substitution === undefined) return undefined;
  const lines = inEachLanguage(texts, (t) =>
    [
      isOther ? t.otherUrl.split("{url}").join(place.url) : [],
      isTruncated ? t.truncated : [],
      substituteNotes({ ...substitution, timestamp: place.timestamp }, t),
    ].flat(),
  );
  return { lines, archive: site?.space.archive };
}

/** All that `in-page-notice.js` needs in a page without a toolbar. */
export function noticeTextsOf(texts: ReplayTexts | undefined) {
  return inEachLanguage(texts, ({ label, hide, otherPicture, otherData }) => ({
    label,
    hide,
    otherPicture,
    otherData,
  }));
}
