/** Finds the front page of a counted site: the page to which its root leads, or else the best of its main pages. */
import { surt } from "../../archive/captures/surt.ts";
import { contentKeyOf, frontPageOf } from "./front-page.ts";
import type { TalliedSite } from "./host-tally.ts";
import type { PageStart } from "./page-starts.ts";
import { followRoot, type RedirectSource } from "./root-redirects.ts";
import type { CountedSite, StoredSummary } from "./site-rows.ts";
import { isStartOf, type TalliedCapture } from "./site-tally.ts";

interface FrontSource extends Omit<RedirectSource, "until" | "refreshOf"> {
  /** Gives `undefined` for a capture that cannot be read. */
  readonly read: (capture: TalliedCapture) => Promise<PageStart | undefined>;
}

/** Puts the home page first among the site's main pages. @param known - saves reading the same pages again */
export async function frontOf(
  site: TalliedSite,
  known: Pick<StoredSummary, "frontPage" | "way"> | undefined,
  source: FrontSource,
): Promise<Pick<CountedSite, "frontPage" | "followed" | "way">> {
  const { key, record, described, tally, doubt } = site;
  const starts = new Map<number, PageStart | undefined>();
  const read = async (page: TalliedCapture) => {
    if (!starts.has(page.id)) starts.set(page.id, await source.read(page));
    return starts.get(page.id);
  };
  const refreshes = new Map<string, string>();
  const knownRefreshes = new Map(known?.way?.refreshes);
  const refreshOf = async (page: TalliedCapture): Promise<string> => {
    const content = contentKeyOf(page);
    const start = knownRefreshes.has(content) ? { target: knownRefreshes.get(content) } : await read(page);
    if (start !== undefined) refreshes.set(content, start.target ?? "");
    return start?.target ?? "";
  };
  const root = record?.path === undefined ? `${key}/` : surt(`http://${record.host}${record.path}`);
  const keys = described.mainPages.map(({ latest }) => latest.urlkey);
  const start = keys.length === 0 ? [] : [root, ...keys.filter((one) => one !== root && isStartOf(root, one))];
  const until = described === tally ? Number.POSITIVE_INFINITY : Number(doubt.goodUntil);
  const followed = await followRoot(start, { ...source, until, refreshOf });
  if (followed.home !== undefined) described.putFirst(followed.home);
  const frontPage = await frontPageOf(site, known?.frontPage, read, followed.home !== undefined);
  return { frontPage, followed, way: { keys: followed.keys, refreshes: [...refreshes] } };
}
