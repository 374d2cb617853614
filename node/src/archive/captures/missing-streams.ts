/** Finds the sizes of a video that its playlist offers and the archive lacks. Most crawlers store only one. */

import type { RawCapture } from "../services/raw-capture-service.ts";
import { decodeContent } from "../warc/index.ts";
import { isError } from "./capture-choice.ts";
import { isPlaylist, streamsOf } from "./playlist.ts";

/** A playlist that lists streams has a few kilobytes. */
const MAX_BYTES = 256 * 1024;
const MAX_STREAMS = 24;

/**
 * Consumes the capture if it is a playlist.
 *
 * @returns their URLs as written; none if the archive has no stream at all; `undefined` if it is no playlist
 */
export async function missingStreams(
  playlist: RawCapture,
  find: (url: string) => Promise<RawCapture | undefined>,
): Promise<readonly string[] | undefined> {
  if (!isPlaylist(playlist)) return undefined;
  const streams = streamsOf(await textOf(playlist).catch(() => ""));
  const missing: string[] = [];
  for (const address of streams.slice(0, MAX_STREAMS)) {
    const url = URL.parse(address, playlist.url)?.href;
    await using held = url === undefined ? undefined : await find(url).catch(() => undefined);
    if (held === undefined || isError(held)) missing.push(address);
  }
  return missing.length < streams.length ? missing : [];
}

async function textOf(capture: RawCapture): Promise<string> {
  await using playlist = capture;
  let text = "";
  for await (const chunk of decodeContent({ http: playlist, body: playlist.body }, MAX_BYTES)) {
    text += Buffer.from(chunk).toString("latin1");
    if (text.includes("#EXTINF")) return "";
  }
  return text;
}
