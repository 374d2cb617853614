/** The element that shows the thumbnail of a capture, and the paths of the images. Pure. */
import type { NamedCapture } from "../../../archive/services/raw-capture-service.ts";
import { type Html, html } from "../../../web/ui/html.ts";

export const THUMBNAILS_PATH = "/_thumbnails";

/** The number of `tone-` classes in `styles.css`. */
const TONES = 6;

/**
 * A decorative box with an aspect ratio of 16:10 that fills the width of its parent. The image covers a placeholder, and
 * is transparent while there is no thumbnail. So a page needs no lookup, and a hidden capture looks like a missing one.
 *
 * @param capture - with its exact timestamp; without one, only the placeholder is shown
 */
export function thumbnail({ collection, url, timestamp }: Partial<NamedCapture> & { readonly url: string }): Html {
  const name = (URL.parse(url)?.hostname || url).replace(/^www\d*\./, "");
  const tone = Buffer.from(name).reduce((sum, byte) => (sum * 31 + byte) % 9973, 0) % TONES;
  const initial = /[\p{L}\p{N}]/u.exec(name)?.[0].toUpperCase();
  const image =
    collection === undefined || timestamp === undefined
      ? undefined
      : html`<img src="${thumbnailPath({ collection, url, timestamp })}" alt="" loading="lazy" decoding="async">`;
  return html`<span class="thumbnail tone-${tone}" data-initial="${initial}" aria-hidden="true">${image}</span>`;
}

function thumbnailPath({ collection, url, timestamp }: NamedCapture): string {
  return `${THUMBNAILS_PATH}/${encodeURIComponent(collection)}/${timestamp}?${new URLSearchParams({ url }).toString()}`;
}
