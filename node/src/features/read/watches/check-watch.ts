/**
 * One check of one watch: finds what is new, and sends one notification to each channel whose pause has ended. What
 * waits is looked up again by each check, so a capture that is hidden in the meantime is never reported.
 */
import type { AccessPolicy } from "../../../archive/access.ts";
import type { MatchedPage, WatchedItem, WatchedSearch, WatchService } from "../../../archive/services/watch-service.ts";
import { DEFAULT_PAUSE_MINUTES, type WatchEntry } from "../../../contract/settings/watches.ts";
import type { SentNotice } from "../../operate/notifications/notices.ts";
import type { NamedChannel } from "../../operate/notifications/notifications.ts";
import { changeNotice, matchNotice, NAMED_PAGES } from "./watch-notice.ts";
import type { Round } from "./watch-store.ts";

export interface Check {
  readonly watch: WatchEntry;
  readonly round: Round;
  readonly channels: readonly NamedChannel[];
  readonly service: WatchService;
  readonly access: Pick<AccessPolicy, "allReadable" | "isPublic">;
  /** Whether the watched collections have files whose text is not indexed yet. */
  readonly hasPendingText: boolean;
  readonly nowMs: () => number;
  readonly signal: AbortSignal;
}

export interface Checked {
  readonly sentMs: number | undefined;
  /** When something that waits can be sent; absent: nothing waits. */
  readonly retryMs: number | undefined;
}

interface Subject<Item extends WatchedItem> {
  readonly parts: AsyncIterable<readonly Item[]>;
  /** `undefined`: they are no news. */
  readonly noticeOf: (items: readonly Item[]) => Promise<SentNotice | undefined>;
}

/** The newest ones. Older matches are not looked at. */
const MAX_MATCHES = 50_000;
const TEXTS_MS = 60_000;
/**
 * An item of every watch of a page. Earlier versions did not note redirects, refusals and server errors, so those that are
 * found together with it were there before.
 */
const ANY_STATUS = "any status";
/**
 * An item of a watch of a search that has seen all pages with their written forms. An old page that it finds later was
 * revealed by a changed rule, and is news.
 */
const UPGRADED = "upgraded";
export const RETRY_MS = 5 * 60_000;

export function watchedCollections({ collections }: WatchEntry, access: Check["access"]): readonly string[] {
  // As an administrator, who cannot read dark copies either.
  const readable = access.allReadable({ kind: "token" }).map(({ name }) => name);
  return readable.filter((name) => collections?.includes(name) ?? true);
}

/** @throws {Error} whose message says why the check failed */
export function checkWatch(check: Check): Promise<Checked> {
  const { url, query = "" } = check.watch;
  return url === undefined ? report(check, searchSubject(check, query)) : report(check, pageSubject(check, url));
}

/** Every capture is an item, so that an old change is not taken for a new one when a capture next to it is withdrawn. */
function pageSubject({ watch, round, service, access, signal }: Check, url: string): Subject<WatchedItem> {
  const page = () => ({ url, collections: watchedCollections(watch, access) });
  async function* parts() {
    const captures = await service.captures(page(), signal);
    const others = captures.filter(({ isPage }) => !isPage);
    const [since = 0, ...rounds] = round.note([ANY_STATUS, ...others.map(({ key }) => key)]);
    yield [...captures.filter(({ isPage }) => isPage), ...others.filter((_other, at) => (rounds[at] ?? 0) > since)];
  }
  return {
    parts: parts(),
    noticeOf: async (captures) => {
      const keys = new Set(captures.map(({ key }) => key));
      const found = await service.changes(page(), { keys, budgetMs: TEXTS_MS }, signal);
      if (found.isPending) throw new Error("the new captures are still being compared");
      // A capture that is lost for good must not hold back the later ones.
      if (!found.isComplete && found.findings.length === 0) throw new Error("the text of a new capture cannot be read");
      return changeNotice(watch.name, found, (name) => access.isPublic({ collections: [name] }));
    },
  };
}

function searchSubject(check: Check, q: string): Subject<MatchedPage> {
  const { watch, round, service, access, signal } = check;
  const search = { q, collections: watchedCollections(watch, access), from: undefined, to: undefined };
  const isPublic = ({ collection }: WatchedItem) => access.isPublic({ collections: [collection] });
  let count = 0;
  let hasCutPrefix = false;
  async function* parts() {
    const noteOldPages = await oldPageFinder(check, search);
    let isUpgraded = !check.hasPendingText;
    for await (const { pages, isCut, isPrefixCut, isUpgrading } of service.matches(search, signal)) {
      if (isCut) throw new Error("the search did not find all of its matches; if this persists, narrow it");
      hasCutPrefix ||= isPrefixCut;
      isUpgraded &&= !isUpgrading;
      await noteOldPages(pages);
      yield pages;
      count += pages.length;
      if (count >= MAX_MATCHES) break;
    }
    if (isUpgraded) round.note([UPGRADED]);
  }
  return {
    parts: parts(),
    noticeOf: async (pages) => {
      const quoted = await service.describe(search, pages.filter(isPublic).slice(0, NAMED_PAGES), signal);
      const checked = count >= MAX_MATCHES ? MAX_MATCHES : undefined;
      return matchNotice(watch.name, pages.length, quoted.filter(isPublic), { checked, hasCutPrefix });
    },
  };
}

/** @returns a function that notes the pages which only the upgrade to written forms reveals, so that nobody hears of them */
async function oldPageFinder(
  { round, service, signal }: Check,
  search: WatchedSearch,
): Promise<(pages: readonly MatchedPage[]) => Promise<void>> {
  if (!round.isStarted || round.has(UPGRADED)) return async () => {};
  const isOld = await service.oldPageTest(search, MAX_MATCHES, signal);
  return async (pages) => {
    const old: string[] = [];
    for (const page of pages) if (!round.has(page.key) && (await isOld(page))) old.push(page.key);
    if (old.length > 0) round.noteAsOld(old);
  };
}

async function report<Item extends WatchedItem>(check: Check, { parts, noticeOf }: Subject<Item>): Promise<Checked> {
  const { watch, round, channels, nowMs } = check;
  const untold = await untoldItems(round, parts);
  if (!round.isStarted) round.start();
  const sent = [...round.channels.values()].flatMap(({ sentMs }) => sentMs ?? []);
  const retries: number[] = [];
  for (const { id, send } of channels) {
    const position = round.channels.get(id);
    const items = untold.flatMap(({ item, foundIn }) => (foundIn > (position?.round ?? 0) ? item : []));
    if (items.length === 0) continue;
    const notice = await noticeOf(items);
    const pauseEndMs = pauseEnd(watch, position?.sentMs, nowMs());
    if (notice === undefined) round.told(id);
    else if (nowMs() < pauseEndMs) retries.push(pauseEndMs);
    else if (await send(notice)) {
      sent.push(nowMs());
      round.told(id, nowMs());
    } else retries.push(nowMs() + RETRY_MS);
  }
  return { sentMs: sent.sort((a, b) => b - a)[0], retryMs: retries.sort((a, b) => a - b)[0] };
}

/** A notification from the future was sent before the clock was corrected. */
function pauseEnd({ pauseMinutes = DEFAULT_PAUSE_MINUTES }: WatchEntry, sentMs: number | undefined, nowMs: number) {
  return sentMs === undefined || sentMs > nowMs ? 0 : sentMs + pauseMinutes * 60_000;
}

/** Notes all items. @returns those of which some channel has not heard */
async function untoldItems<Item extends WatchedItem>(round: Round, parts: AsyncIterable<readonly Item[]>) {
  const positions = round.isStarted ? [...round.channels.values()] : [];
  const toldUpTo = Math.min(...positions.map((position) => position.round));
  const untold = new Map<string, { readonly item: Item; readonly foundIn: number }>();
  for await (const items of parts) {
    const rounds = round.note(items.map(({ key }) => key));
    for (const [at, item] of items.entries()) {
      const foundIn = rounds[at] ?? 0;
      if (foundIn > toldUpTo) untold.set(item.key, { item, foundIn });
    }
  }
  return [...untold.values()];
}
