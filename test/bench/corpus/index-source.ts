/** Gives the real pages to an indexer without archive files. */

import { hash } from "node:crypto";
import { surt } from "../../../node/src/archive/captures/surt.ts";
import type { IndexSource, SourceCapture } from "../../../node/src/search/index/source.ts";
import { openIndexSource as generated, PAGES_PER_BLOB } from "../synthetic-pages.ts";
import type { Originals } from "./originals.ts";
import { payloadOf, type RealCapture, realCaptures } from "./pages.ts";

export function sourceCapture(capture: RealCapture): SourceCapture {
  const { url, timestamp, mime } = capture;
  const payload = async () => ({ contentType: mime, body: payloadOf(capture) });
  return { url, urlkey: surt(url), timestamp, mime, digest: hash("md5", url), revisit: false, payload };
}

/** Loaded by the indexer's worker. */
export function openIndexSource(options: unknown): IndexSource {
  const { originals, pages } = options as { readonly originals: Originals; readonly pages: number };
  return {
    ...generated({ pages }),
    captures: async function* ({ sequence }) {
      const first = (sequence - 1) * PAGES_PER_BLOB;
      yield* realCaptures(originals, first, Math.min(pages, first + PAGES_PER_BLOB)).map(sourceCapture);
    },
  };
}
