/** Decides whether and how a body is rewritten for replay. Pure. */
import { isPlaylist } from "../archive/captures/playlist.ts";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import type { Purpose } from "../contract/collections/replay-path.ts";
import type { SiteView } from "../model/replay/site-host.ts";
import type { BodyKind } from "./rewriting/rewrite.ts";

/** A site on its own host needs only its pages and scripts rewritten. */
export function kindToRewrite(mediaType: string, purpose: Purpose, site: SiteView | undefined): BodyKind | undefined {
  const kind = bodyKind(mediaType, purpose);
  return site === undefined || kind === "page" || kind === "script" ? kind : undefined;
}

/** For a body that must change to answer the request. */
export function answerKind(capture: RawCapture, purpose: Purpose, mediaType: string): BodyKind | undefined {
  const { echoes, missingStreams } = capture;
  if (missingStreams !== undefined || (purpose === "oe" && isPlaylist(capture))) return "playlist";
  if (echoes === undefined || !/^$|^text\/|json|script/.test(mediaType)) return undefined;
  if (purpose === "js" && echoes.some(({ kind }) => kind === "callback")) return "script";
  return purpose === "xhr" ? "data" : undefined;
}

const BY_TYPE: Readonly<Record<string, BodyKind>> = {
  "application/vnd.wap.xhtml+xml": "page",
  "application/xhtml+xml": "page",
  "image/svg+xml": "picture",
  "text/css": "style",
  "text/html": "page",
};

const DATA = /json|wasm/;

/**
 * How a body must be rewritten for replay.
 *
 * @param mediaType - lower case, without parameters; empty when none was recorded
 * @returns `undefined` if no rewriting is needed
 */
function bodyKind(mediaType: string, purpose: Purpose): BodyKind | undefined {
  // Browsers treat a style sheet or script as what they requested, regardless of its media type.
  if (purpose === "cs") return "style";
  if (purpose === "js") return DATA.test(mediaType) ? undefined : "script";
  if (purpose === "wkr" || purpose === "xhr") return undefined;
  const kind = Object.hasOwn(BY_TYPE, mediaType) ? BY_TYPE[mediaType] : undefined;
  return purpose === "im" && kind !== "picture" ? undefined : kind;
}
