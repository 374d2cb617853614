/** What `in-page-flash.js` is told about an archived page. Pure. */
import { FLASH_PLAYER_PATH } from "../../model/replay/flash-player.ts";

/** Browsers stopped playing Flash at the start of this year. */
const END_OF_FLASH = "2021";
const MENTIONS_FLASH = /\.swf\b|swfobject|shockwave|AC_RunActiveContent/i;

export interface FlashSettings {
  /** Of the player's folder. */
  readonly path: string;
  readonly hasPlugin: boolean;
}

interface FlashPage {
  readonly source: string;
  /** Of its capture, 14 digits. */
  readonly timestamp: string;
  /** Precedes the archive's paths on the host of the page. */
  readonly pathPrefix: string;
}

/**
 * Scripts are told of a Flash plug-in only if the page was probably made for one. A newer page that prefers Flash to
 * its alternative would otherwise request a movie that no crawler has seen.
 */
export function flashSettings({ source, timestamp, pathPrefix }: FlashPage): FlashSettings {
  const hasPlugin = timestamp < END_OF_FLASH || MENTIONS_FLASH.test(source);
  return { path: pathPrefix + FLASH_PLAYER_PATH, hasPlugin };
}
