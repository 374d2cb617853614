/** Reads and rewrites the URLs of HLS playlists (RFC 8216). Pure. */

import { fieldOf } from "../../model/captures/header-field.ts";
import type { RawCapture } from "../services/raw-capture-service.ts";

/** The tag of a variant stream, and its URL on the next line. */
const STREAM = /^#EXT-X-STREAM-INF:.*\r?\n([^#\r\n].*)(?:\r?\n)?/gm;
const ADDRESS = /^[^#\s].*|(?<=[:,]URI=")[^"\r\n]+/gm;

export function isPlaylist({ url, headers }: Pick<RawCapture, "url" | "headers">): boolean {
  return /mpegurl/i.test(fieldOf(headers, "content-type") ?? "") || /^[^?]*\.m3u8(?:\?|$)/i.test(url);
}

/** The URLs, as written, of the streams among which a player chooses. */
export function streamsOf(playlist: string): readonly string[] {
  return Array.from(playlist.matchAll(STREAM), ([, address = ""]) => address.trim());
}

export function withoutStreams(playlist: string, addresses: readonly string[]): string {
  return playlist.replace(STREAM, (all, address: string) => (addresses.includes(address.trim()) ? "" : all));
}

export function rewritePlaylist(playlist: string, addressOf: (address: string) => string | undefined): string {
  if (!playlist.startsWith("#EXTM3U")) return playlist;
  return playlist.replace(ADDRESS, (address) => addressOf(address) ?? address);
}
