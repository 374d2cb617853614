/** Builds the element by which a page says that it is the capture of another URL, or only a part. Pure. */
import { spelledLike } from "../../archive/captures/capture-choice.ts";
import { withoutSession } from "../../archive/captures/session-ids.ts";
import type { SiteView } from "../../contract/site-host.ts";
import { inPageScript } from "../rewriting/first-markup.ts";
import { de } from "../sites/toolbar.de.ts";
import { en } from "../sites/toolbar.en.ts";

const noticeScript = inPageScript([new URL("./in-page-notice.js", import.meta.url)]);

interface ShownPage {
  readonly place: { readonly url: string };
  readonly requested?: { readonly url: string } | undefined;
  readonly isTruncated?: boolean;
  readonly site?: SiteView | undefined;
}

/** @returns nothing for a complete capture of the requested URL */
export function noticeMarkup({ place, requested = place, isTruncated = false, site }: ShownPage): string {
  const isOtherUrl = !spelledLike(withoutSession(requested.url))({ url: withoutSession(place.url) });
  if (!isOtherUrl && !isTruncated) return "";
  const textsIn = ({ label, hide, otherUrl, truncated }: typeof en) => {
    const lines = [isOtherUrl ? otherUrl.split("{url}").join(place.url) : [], isTruncated ? truncated : []].flat();
    return { label, hide, lines };
  };
  return noticeScript({
    texts: { en: textsIn(en), de: textsIn(de) },
    isOnHost: site !== undefined,
    archive: site?.space.archive,
  });
}
