/** Decides which URLs are sent to other archives on behalf of readers, and which of their captures are shown. */
import type { CaptureListService } from "../../archive/archive.ts";
import { surt } from "../../archive/captures/surt.ts";
import type { Withheld } from "../../archive/withdrawals/withheld.ts";
import { ALL_ARCHIVES } from "../../contract/collections/replay-path.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { timestampOf } from "../../model/captures/timestamp.ts";
import { hasRequestBody } from "../captures/query-peers.ts";
import { isWebUrl } from "./capture-fields.ts";
import type { OtherCapture } from "./other-archive.ts";

export interface LocalRules {
  readonly collections: () => readonly CollectionConfig[];
  readonly lists: Pick<CaptureListService, "best">;
  readonly withheld: Withheld;
}

const BEFORE_THE_WEB = "19900101000000";

/** @returns the URL as it is sent; `undefined` if it must not be sent */
export async function urlToSend(rules: LocalRules, asked: string, signal: AbortSignal): Promise<string | undefined> {
  const parsed = URL.parse(asked);
  // The body of a request may have what a reader has typed.
  if (parsed === null || parsed.username !== "" || parsed.password !== "" || hasRequestBody(asked)) return undefined;
  const url = parsed.href.replace(/#.*/s, "");
  if (!isWebUrl(url)) return undefined;
  const times = [BEFORE_THE_WEB, timestampOf(new Date())].map((timestamp) => ({ timestamp }));
  const isExcluded = (await shown(rules, url, times, signal)).length === 0;
  return isExcluded || (await isOnlyRestricted(rules, url, signal)) ? undefined : url;
}

/** Whether only collections that are not public have the URL. */
async function isOnlyRestricted(rules: LocalRules, url: string, signal: AbortSignal): Promise<boolean> {
  const isHeld = async (isPublic: boolean): Promise<boolean> => {
    const collections = rules
      .collections()
      .flatMap(({ name, access }) => ((access === "Public") === isPublic ? name : []));
    if (collections.length === 0) return false;
    const view = { name: ALL_ARCHIVES, collections, audience: undefined };
    return (await rules.lists.best(view, url, BEFORE_THE_WEB, signal, "record")) !== undefined;
  };
  return (await isHeld(false)) && !(await isHeld(true));
}

/** Those captures of a URL that this archive does not withhold from the public. */
export async function shown<C extends Pick<OtherCapture, "timestamp">>(
  { withheld }: LocalRules,
  url: string,
  captures: readonly C[],
  signal: AbortSignal,
): Promise<readonly C[]> {
  const urlkey = surt(url);
  // Only plain data can be sent to the thread of the index.
  const keys = captures.map(({ timestamp }) => ({ urlkey, timestamp }));
  const hidden = new Set([...(await withheld(keys, signal, "public"))].map(({ timestamp }) => timestamp));
  return captures.filter(({ timestamp }) => !hidden.has(timestamp));
}
