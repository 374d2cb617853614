/**
 * Stops at sites that answer every URL with the same page, whose relative links then lead ever deeper. A copy is a page
 * that is identical to an earlier one. It is nested if that one is in its own folder or above it. The links of a copy
 * may still lead to new pages, as those of a generic index do. So a link is skipped only after the same link of other
 * copies has led to nested copies, and only for as long as no copy leads to a new page.
 */
import type { DatabaseSync } from "node:sqlite";
import { withoutSession } from "../../../archive/captures/session-ids.ts";
import { prepared } from "../../../archive/storage/database.ts";
import type { Findings } from "./findings.ts";
import type { QueuedTarget, Settled } from "./targets.ts";

/** How often a link must have led to a nested copy. One that leads no deeper cannot multiply, so it gets more chances. */
const TRIES = { deeper: 2, other: 5 };

/** A link that only copies have. */
interface CopyLink {
  /** Of the page that has it. */
  readonly identity: string;
  readonly step: string;
  readonly tries: number;
}

export class NestedCopies {
  readonly #database: DatabaseSync;
  readonly #findings: Findings;

  constructor(database: DatabaseSync, findings: Findings) {
    this.#database = database;
    this.#findings = findings;
  }

  /** The caller provides the transaction. @param queue - adds the links and the redirect of the response */
  record<T>(settled: Settled, queue: (isCopy: boolean) => T): T {
    const { target, identity, redirect } = settled;
    const from = this.#linkTo(target.id);
    const isCopy = identity !== undefined && this.#judge(target.url, identity, from);
    if (!isCopy && (redirect === undefined || from === undefined)) {
      this.#vouchFor(settled);
      return queue(isCopy);
    }
    const lastId = Number(prepared(this.#database, "SELECT max(id) AS id FROM urls").get()?.["id"]);
    const queued = queue(isCopy);
    const added = prepared(this.#database, "SELECT id, key FROM urls WHERE id > ? AND origin IS NULL").all(lastId);
    const insert = prepared(
      this.#database,
      "INSERT OR REPLACE INTO copy_links VALUES (:id, :identity, :step, :tries, NULL)",
    );
    for (const { id, key } of added) {
      const link = isCopy ? { identity, ...stepOf(withoutSession(target.url), String(key)) } : from;
      insert.run({ id: Number(id), ...link });
    }
    return queued;
  }

  /** Whether a URL would only yield another copy; if so, that is reported. */
  isNeedless({ id, url }: QueuedTarget): boolean {
    const row = prepared(
      this.#database,
      `UPDATE copy_links
       SET place = (SELECT folder || '*' FROM identities WHERE identity = copy_links.identity ORDER BY length(folder))
       WHERE id = ? AND tries <= (
         SELECT copies FROM copy_steps WHERE identity = copy_links.identity AND step = copy_links.step
       ) RETURNING place`,
    ).get(id);
    if (row !== undefined) this.#findings.recordTrap("endless-series", String(row["place"]), url, 1);
    return row !== undefined;
  }

  #linkTo(id: number): CopyLink | undefined {
    const row = prepared(this.#database, "SELECT identity, step, tries FROM copy_links WHERE id = ?").get(id);
    return row as CopyLink | undefined;
  }

  /** Remembers a page, and what its link has led to. @returns whether it is a copy */
  #judge(url: string, identity: string, from: CopyLink | undefined): boolean {
    const other = "SELECT 1 FROM identities WHERE identity = :identity AND url <> :url";
    const isCopy = prepared(this.#database, other).get({ identity, url }) !== undefined;
    const folders = foldersOf(url);
    const isAt = (folder: string) =>
      prepared(this.#database, `${other} AND folder = :folder`).get({ identity, url, folder }) !== undefined;
    if (from !== undefined && !isCopy) this.#resume(from.identity);
    else if (from !== undefined && folders.some(isAt)) {
      prepared(
        this.#database,
        "INSERT INTO copy_steps VALUES (:identity, :step, 1) ON CONFLICT DO UPDATE SET copies = copies + 1",
      ).run({ identity: from.identity, step: from.step });
    }
    const page = { identity, folder: folders.at(-1) ?? "", url };
    prepared(this.#database, "INSERT OR IGNORE INTO identities VALUES (:identity, :folder, :url)").run(page);
    return isCopy;
  }

  /** The copies of a page lead to something new after all. */
  #resume(identity: string): void {
    prepared(this.#database, "DELETE FROM copy_steps WHERE identity = ?").run(identity);
    const skipped = "identity = ? AND place IS NOT NULL";
    for (const row of prepared(this.#database, `SELECT id, place FROM copy_links WHERE ${skipped}`).all(identity))
      this.#requeue(row);
    prepared(this.#database, `UPDATE copy_links SET place = NULL WHERE ${skipped}`).run(identity);
  }

  /** What an ordinary page or a sitemap links to is fetched, even if it was skipped as the link of a copy. */
  #vouchFor({ links, redirect }: Settled): void {
    if (prepared(this.#database, "SELECT 1 FROM copy_links").get() === undefined) return;
    const forget = "DELETE FROM copy_links WHERE id = (SELECT id FROM urls WHERE key = ?) RETURNING id, place";
    for (const { url } of redirect?.target === undefined ? links : [redirect.target]) {
      const row = prepared(this.#database, forget).get(withoutSession(url));
      if (row !== undefined && row["place"] !== null) this.#requeue(row);
    }
  }

  #requeue({ id, place }: Readonly<Record<string, unknown>>): void {
    prepared(this.#database, "UPDATE urls SET state = 'waiting' WHERE id = ? AND state = 'absent'").run(Number(id));
    this.#findings.takeBackSkipped("endless-series", String(place));
  }
}

/** From the root to the URL's own. */
function foldersOf(url: string): readonly string[] {
  const { host, pathname } = new URL(url);
  return Array.from(pathname.matchAll(/\//g), ({ index }) => `${host}${pathname.slice(0, index + 1)}`);
}

/** A link in a form that is the same in every copy of its page. */
function stepOf(page: string, link: string): Pick<CopyLink, "step" | "tries"> {
  const [from, to] = [page.split("?", 1)[0]?.split("/") ?? [], link.split("/")];
  const tries = to.length > from.length ? TRIES.deeper : TRIES.other;
  if (link.startsWith(page)) return { step: link.slice(page.length), tries };
  let common = 0;
  while (common < from.length - 1 && from[common] === to[common]) common += 1;
  return { step: "../".repeat(from.length - 1 - common) + to.slice(common).join("/"), tries };
}
