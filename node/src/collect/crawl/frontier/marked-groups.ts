/**
 * Ranks links by the marks of their pages, and stops at groups of addresses that yield only junk: pages that have nothing new, are
 * marked `noindex`, or are login forms. A group is a form of addresses, or a kind of views. Lists are often junk themselves, so a
 * group starts anew whenever one of its pages turns out to have led to new content.
 */
import type { DatabaseSync } from "node:sqlite";
import { withoutSession } from "../../../archive/captures/session-ids.ts";
import { prepared } from "../../../archive/storage/database.ts";
import type { PageMarks } from "../links/page-marks.ts";
import { formsOf, isFormat, VIEW, viewOf } from "../report/address-forms.ts";
import type { TrapKind } from "../report/crawl-report.ts";
import { isLoginUrl } from "../report/page-problems.ts";
import { SeenPassages } from "./seen-passages.ts";
import { HINTS, isStartPage, type QueuedTarget, type Settled, type Target } from "./targets.ts";

/** Junk in a row that makes a trap. Each page with content in the group allows as many more. */
const LONGEST_RUN = 50;
/** The same for views, once their host has had so many that were junk. A tool has dozens of such groups. */
const VIEWS = { longestRun: 4, ofHost: 20 } as const;
/** Beyond this, pages with content are not counted, which saves a write for each. */
const MAX_COUNTED = 200;
/** How often each trait is tried among combinations that are a trap. */
const TRAIT_TRIES = 3;
/** Such tries are made only up to this many junk pages away from content. */
const MAX_TRIED_STEPS = 2;
/** How many junk pages and redirects in a row get the credit for the content that they led to. */
const MAX_CREDITED = 3;
/** How many links of its own form a list keeps out of the traps. */
const NEXT_LISTS = 2;
/** Values of the column `listed`: which traps must not skip a URL. */
const SPARED_BY = { all: 1, groups: 2 } as const;

interface TrapRecords {
  recordTrap(kind: TrapKind, place: string, example: string, skipped: number): void;
  takeBackSkipped(kind: TrapKind, place: string): void;
}

type Verdict = ReturnType<typeof verdictOf>;

interface Group {
  readonly run: number;
  readonly content: number;
  readonly has_led: number;
  readonly is_released: number;
}

const UNKNOWN: Group = { run: 0, content: 0, has_led: 0, is_released: 0 };
const isTrap = ({ run, content }: Group, longest = LONGEST_RUN): boolean => run >= longest * (1 + content);
/** Counts the junk among all views of a host. */
const allViewsOf = (url: string): string => `views ${new URL(url).host}`;
const isMarked = ({ isNoindex, canonical }: PageMarks): boolean => isNoindex || canonical === "another";
/** Marked files are included, since many sites keep all their documents out of search engines. */
const isData = (marks: PageMarks): boolean => marks.kind === "data" || (marks.kind === "file" && isMarked(marks));

export class MarkedGroups {
  readonly #database: DatabaseSync;
  readonly #findings: TrapRecords;
  readonly #passages: SeenPassages;
  readonly #returnedHosts = new Set<string>();
  #skips = true;

  constructor(database: DatabaseSync, findings: TrapRecords) {
    this.#database = database;
    this.#findings = findings;
    this.#passages = new SeenPassages(database);
  }

  clear(): void {
    this.#passages.clear();
  }

  /** The caller provides the transaction. @returns the result with a hint for each link to a page */
  record(settled: Settled, isCopy: boolean): Settled {
    const { target, redirect } = settled;
    if (redirect?.target !== undefined) return this.#recordRedirect(settled, redirect.target);
    if (settled.marks === undefined || target.level > 0 || target.origin === "linked") return settled;
    const marks = this.#heeded(settled, settled.marks);
    const isNew = this.#isNew(settled, marks, isCopy);
    const verdict = isStartPage(target) ? undefined : this.#judge(settled, marks, isNew);
    this.#count(target, verdict);
    const isMarkedPage = marks.kind === "page" && isMarked(marks);
    const via = verdict === "junk" ? target.id : undefined;
    const hinted = (link: Target): Target => {
      if (link.level > 0 || link.origin === "sitemap") return link;
      // Readers try the links of a start page first.
      if (isStartPage(target)) return { ...link, hint: HINTS.ordinary };
      const isNofollow = marks.isNofollow || marks.nofollowLinks.has(link.url);
      return { ...link, via, hint: isNofollow ? HINTS.nofollow : isMarkedPage ? HINTS.ofMarkedPage : HINTS.ordinary };
    };
    const links = settled.links.map(hinted);
    return { ...settled, links: via === undefined || isCopy ? links : this.#withNextLists(target, links) };
  }

  /**
   * A URL of a trap is `skipped` unless it is a sample, and that is reported. If the trap is crawled after all, the URL is
   * `postponed`: it stays in the queue, among the `nofollow` links.
   */
  sortOut({
    id,
    url,
    level,
    depth,
    hops,
    attempts,
    repeats,
    origin,
  }: QueuedTarget): "skipped" | "postponed" | undefined {
    if (level > 0 || depth === 0 || origin !== undefined || hops + attempts + repeats > 0) return undefined;
    const trap = this.#trapOf(id, url);
    if (trap === undefined || this.#sql("SELECT 1 FROM urls WHERE id = ? AND listed").get(id)) return undefined;
    const { form, place } = trap;
    if (!this.#skips || this.#group(place).is_released === 1) {
      const postpone = `UPDATE urls SET hint = ${HINTS.nofollow} WHERE id = ? AND hint < ${HINTS.nofollow}`;
      return this.#sql(postpone).run(id).changes > 0 ? "postponed" : undefined;
    }
    const row = this.#sql("UPDATE url_groups SET met = met + 1 WHERE form = ? RETURNING met").get(place);
    // Samples become rarer, or their own links would keep the crawl going.
    if (Math.log2(Number(row?.["met"])) % (place.includes(VIEW) ? 2 : 1) === 0) {
      // It may return to the queue without a request, as at a pause.
      this.#sql(`UPDATE urls SET listed = ${SPARED_BY.groups} WHERE id = ?`).run(id);
      return undefined;
    }
    this.#sql("INSERT OR REPLACE INTO skipped_urls VALUES (:id, :form, :place)").run({ id, form, place });
    this.#findings.recordTrap("endless-series", place, url, 1);
    return "skipped";
  }

  /**
   * Moves a known URL up if this link to it is better than the earlier ones. A skipped one is then judged again.
   * No trap skips what a sitemap lists or a seed names, and no group skips what a page embeds.
   */
  foundAgain(key: string, { hint = HINTS.ordinary, via, isListed, level, depth, origin }: Target): void {
    const isNamed = level === 0 && (isListed === true || (depth === 0 && origin !== "sitemap"));
    const listed = isNamed ? SPARED_BY.all : level > 0 ? SPARED_BY.groups : null;
    const row = this.#sql(
      `UPDATE urls SET hint = iif(hint = ${HINTS.download}, hint, min(hint, :hint)), via = :via,
       listed = coalesce(min(:listed, listed), :listed, listed)
       WHERE key = :key AND level = 0 AND state IN ('waiting', 'held', 'absent')
       AND (hint > :hint AND hint <> ${HINTS.download} OR :listed < listed OR :listed AND listed IS NULL) RETURNING id, state`,
    ).get({ key, hint, via: via ?? null, listed });
    if (row?.["state"] !== "absent") return;
    this.#requeue("id = ?", Number(row["id"]));
    if (isNamed) this.#returnToQueue(Number(row["id"]));
  }

  /** Without skipping, all traps are only fetched last. The caller provides the transaction. */
  setSkipping(skips: boolean): void {
    this.#skips = skips;
    if (!skips) this.release();
  }

  /** Crawls the reported traps after all, behind what a limit has left in the queue. */
  release(): void {
    this.#sql("UPDATE url_groups SET is_released = 1 WHERE form IN (SELECT place FROM skipped_urls)").run();
    // Like the entries of sitemaps, they then fall into no other trap.
    this.#sql(
      `UPDATE urls SET listed = ${SPARED_BY.all}, hint = max(hint, ${HINTS.nofollow}) WHERE id IN (SELECT id FROM skipped_urls)`,
    ).run();
    this.#requeue("id > ?", 0);
  }

  takeReturnedHosts(): readonly string[] {
    const hosts = [...this.#returnedHosts];
    this.#returnedHosts.clear();
    return hosts;
  }

  /** The target of a redirect takes the place of its link. */
  #recordRedirect(settled: Settled, next: Target): Settled {
    const { target, redirect } = settled;
    const isToLogin = target.level === 0 && target.depth > 0 && isLoginUrl(next.url) && !isLoginUrl(target.url);
    const link = this.#linkTo(target.id);
    const { hint } = link;
    const isJunk = isToLogin || this.#belongsToJunk(target.id);
    if (isJunk) this.#countJunk(target);
    const via = isJunk ? target.id : link.via;
    return { ...settled, redirect: redirect && { ...redirect, target: { ...next, hint, via } } };
  }

  /**
   * A chain of lists cannot be sampled, because a skipped list has no successor. So it is followed for as long as each list
   * names a page with content that no earlier one of its form has named. The number of such pages bounds the chain.
   */
  #withNextLists({ url }: Target, links: readonly Target[]): readonly Target[] {
    const followed = links.filter(({ hint, origin }) => hint !== undefined && hint < HINTS.nofollow && !origin);
    const { form } = formsOf(url);
    const settled = this.#sql("SELECT 1 FROM urls WHERE key = ? AND (listed OR state NOT IN ('waiting', 'absent'))");
    const next = followed.filter((link) => !settled.get(withoutSession(link.url)) && formsOf(link.url).form === form);
    if (next.length === 0) return links;
    const name = this.#sql(
      `INSERT OR IGNORE INTO named_pages SELECT :form, id FROM urls
       WHERE key = :key AND status = 200 AND level = 0 AND id NOT IN (SELECT id FROM junk_urls)`,
    );
    const named = followed.filter((link) => name.run({ form, key: withoutSession(link.url) }).changes > 0);
    const spared = next.slice(0, named.length > 0 ? NEXT_LISTS : 0);
    return links.map((link) => (spared.includes(link) ? { ...link, isListed: true } : link));
  }

  #judge(settled: Settled, marks: PageMarks, isNew: boolean): Verdict {
    const own = verdictOf(settled, marks, isNew);
    return own === "data" && this.#belongsToJunk(settled.target.id) ? "junk" : own;
  }

  /** A copy that names itself as canonical may be the shell of a page that scripts fill. */
  #isNew({ target, contents = {} }: Settled, marks: PageMarks, isCopy: boolean): boolean {
    return isCopy ? marks.canonical === "itself" : this.#passages.isNew(target, contents, marks);
  }

  /** The marks of a whole page say nothing on a site that has them everywhere. */
  #heeded({ target, status }: Settled, marks: PageMarks): PageMarks {
    const { host } = new URL(target.url);
    const { isNoindex } = marks;
    if (marks.kind === "page" && status === 200 && (isStartPage(target) || !isNoindex)) {
      this.#sql(
        "INSERT INTO marking_hosts VALUES (:host, :heeded) ON CONFLICT DO UPDATE SET is_heeded = 0 WHERE NOT :heeded",
      ).run({ host, heeded: Number(!isNoindex) });
    }
    if (!isNoindex || this.#sql("SELECT 1 FROM marking_hosts WHERE host = ? AND is_heeded").get(host)) return marks;
    return { ...marks, isNoindex: false, isNofollow: false };
  }

  #trapOf(id: number, url: string): { readonly form: string; readonly place: string } | undefined {
    const { form, ending, combinations, traits } = formsOf(url);
    const own = this.#group(form);
    const { hint } = this.#linkTo(id);
    if (hint === HINTS.download) return undefined;
    if (isTrap(own)) return { form, place: form };
    if (ending !== undefined && isTrap(this.#group(ending))) return { form: ending, place: ending };
    const view = this.#viewOf(id, url);
    if (
      view !== undefined &&
      isTrap(this.#group(view), VIEWS.longestRun) &&
      isTrap(this.#group(allViewsOf(url)), VIEWS.ofHost)
    )
      return { form: view, place: view };
    if (combinations === undefined || own.content + own.has_led + own.is_released > 0) return undefined;
    if (hint !== HINTS.nofollow || !isTrap(this.#group(combinations))) return undefined;
    const isNear = this.#junkBefore(id, MAX_TRIED_STEPS + 1).length <= MAX_TRIED_STEPS;
    const isTried = isNear && traits.some((trait) => this.#group(trait).run < TRAIT_TRIES);
    return isTried ? undefined : { form, place: combinations };
  }

  #count(target: QueuedTarget, verdict: Verdict): void {
    if (verdict === "junk") this.#countJunk(target);
    if (verdict === "content" || verdict === "data") this.#countContent(target);
    if (verdict === "content") this.#credit(target);
  }

  /** A page that is fetched again counts once. */
  #countJunk({ id, url }: QueuedTarget): void {
    if (this.#sql("INSERT OR IGNORE INTO junk_urls VALUES (?)").run(id).changes === 0) return;
    const { form, ending, combinations, traits } = formsOf(url);
    const isCombination = combinations !== undefined && this.#linkTo(id).hint === HINTS.nofollow;
    const count = this.#sql(
      "INSERT INTO url_groups (form, run, junk) VALUES (?, 1, 1) ON CONFLICT DO UPDATE SET run = run + 1, junk = junk + 1",
    );
    const view = this.#viewOf(id, url);
    for (const group of [
      form,
      ending,
      view,
      view && allViewsOf(url),
      ...(isCombination ? [combinations, ...traits] : []),
    ]) {
      if (group !== undefined) count.run(group);
    }
  }

  #countContent({ id, url }: QueuedTarget): void {
    const { form, ending } = formsOf(url);
    // Most endings are titles, which need no row.
    const groups = ending === undefined || this.#group(ending) === UNKNOWN ? [form] : [form, ending];
    for (const group of [...groups, this.#viewOf(id, url)].filter((one) => one !== undefined)) {
      const { changes } = this.#sql(
        `INSERT INTO url_groups (form, content) VALUES (?, 1)
         ON CONFLICT DO UPDATE SET content = min(content + 1, ${MAX_COUNTED}), run = 0, met = 0
         WHERE content < ${MAX_COUNTED} OR run > 0`,
      ).run(group);
      if (changes > 0) this.#requeue("form = ?", group);
    }
  }

  /** The groups of the junk that led to new content start anew. */
  #credit({ id, url: own }: QueuedTarget): void {
    this.#restartCombinations(id, own);
    for (const via of this.#junkBefore(id, MAX_CREDITED)) {
      const url = this.#sql("SELECT coalesce(url, key) AS url FROM urls WHERE id = ?").get(via)?.["url"];
      if (url === undefined) return;
      this.#restartCombinations(via, String(url));
      const { form, ending } = formsOf(String(url));
      for (const group of [form, ending, this.#viewOf(via, String(url))].filter((one) => one !== undefined)) {
        this.#sql("UPDATE url_groups SET run = 0, met = 0, has_led = 1 WHERE form = ?").run(group);
        this.#requeue("form = ?", group);
      }
    }
  }

  /** Once the combinations are a trap, their forms recover one by one: all together would have no end. */
  #restartCombinations(id: number, url: string): void {
    const combinations = this.#linkTo(id).hint === HINTS.nofollow ? formsOf(url).combinations : undefined;
    if (combinations === undefined) return;
    this.#sql(`UPDATE url_groups SET run = 0 WHERE form = ? AND run < ${LONGEST_RUN}`).run(combinations);
  }

  /** Ids of the junk pages that led to a URL, the nearest first. */
  #junkBefore(id: number, most: number): readonly number[] {
    const { via } = this.#linkTo(id);
    return via === undefined || most === 0 ? [] : [via, ...this.#junkBefore(via, most - 1)];
  }

  /** Whether only `nofollow` links lead to a URL, and junk had the first. Its feeds and redirects are junk too. */
  #belongsToJunk(id: number): boolean {
    const { hint, via } = this.#linkTo(id);
    return hint === HINTS.nofollow && via !== undefined;
  }

  /** The views of all pages with nothing new share a group, because each order of a table has all its formats again. */
  #viewOf(id: number, url: string): string | undefined {
    if (!url.includes("?")) return undefined;
    const query = "SELECT json ->> 'referrer' AS page FROM urls JOIN sources ON sources.id = source WHERE urls.id = ?";
    const view = viewOf(url, String(this.#sql(query).get(id)?.["page"]));
    if (view === undefined) {
      const page = url.slice(0, url.indexOf("?"));
      return this.#sql("SELECT 1 FROM urls WHERE key = ? AND status = 200").get(page) && viewOf(url, page);
    }
    const { hint, via } = this.#linkTo(id);
    return via !== undefined && hint === HINTS.ordinary ? view.slice(0, view.indexOf(VIEW) + VIEW.length) : view;
  }

  /** @param where - SQL condition on `skipped_urls`, with one parameter */
  #requeue(where: string, value: string | number): void {
    for (const { id, place } of this.#sql(`DELETE FROM skipped_urls WHERE ${where} RETURNING id, place`).all(value)) {
      this.#returnToQueue(Number(id));
      this.#findings.takeBackSkipped("endless-series", String(place));
    }
  }

  /** Not a guessed sitemap that has turned out to be absent. */
  #returnToQueue(id: number): void {
    const requeue = this.#sql(
      "UPDATE urls SET state = 'waiting' WHERE id = ? AND state = 'absent' AND origin IS NOT 'sitemap' RETURNING host",
    );
    for (const { host } of requeue.all(id)) this.#returnedHosts.add(String(host));
  }

  #linkTo(id: number): Pick<Target, "hint" | "via"> {
    const row = this.#sql("SELECT hint, via FROM urls WHERE id = ?").get(id);
    return { hint: row?.["hint"] as Target["hint"], via: (row?.["via"] ?? undefined) as Target["via"] };
  }

  #group(form: string): Group {
    const row = this.#sql("SELECT run, content, has_led, is_released FROM url_groups WHERE form = ?").get(form);
    return (row as Group | undefined) ?? UNKNOWN;
  }

  #sql(text: string) {
    return prepared(this.#database, text);
  }
}

/**
 * `data` is worth fetching, even with `noindex`, but not worth more junk: each tool page may have its own feed.
 *
 * @returns `undefined` if the response says nothing about its group, like a server error
 */
function verdictOf(
  { target, status = 0, problem, redirect }: Settled,
  marks: PageMarks,
  isNew: boolean,
): "junk" | "data" | "content" | undefined {
  if (status >= 500 || status === 429 || redirect !== undefined || problem?.kind === "bot-check") return undefined;
  const ofData = isNew ? "data" : "junk";
  if (isData(marks)) return status === 200 ? ofData : undefined;
  if (marks.isNoindex || problem?.kind === "login") return "junk";
  if (problem !== undefined) return undefined;
  return isNew && !(marks.kind === "text" && isFormat(target.url)) ? "content" : ofData;
}
