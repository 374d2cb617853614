/** Reads from a full-text database which captures lack some or all of their text. Its queries are short, and use an index. */
import type { DatabaseSync } from "node:sqlite";
import { setImmediate } from "node:timers/promises";
import { type AccessScope, hiddenRangesOf, isVisible, type SeenCapture } from "../../archive/catalog/access.ts";
import type { OmissionList, OmittedText } from "../../archive/services/omission-service.ts";
import { timestampText } from "../../model/captures/timestamp.ts";
import { parseOmission } from "../../model/search/text-omissions.ts";
import { renewalStateIn, type UnreadFiles } from "./renewal-state.ts";
import { hasOmissions, inodeOf, isDatabaseError, openReader } from "./schema.ts";

const NEWEST = `SELECT doc, reason, due_ms, url, urlkey, first, hash FROM omissions o CROSS JOIN docs d ON d.id = doc
  CROSS JOIN pages p ON p.id = d.page CROSS JOIN blob_stats USING (blob) WHERE o.collection = :collection
  AND doc < :after ORDER BY doc DESC LIMIT :limit`;
/** A borrowed text is hidden with its original, which has a row of its own. So is a revisit. */
const documentsOf = (tables: string, condition: string): string => `SELECT doc, url, urlkey,
    (SELECT group_concat(timestamp) FROM sightings s WHERE s.page = d.page AND s.doc = d.id AND text > 0) AS times
  FROM ${tables} ON d.id = doc CROSS JOIN pages p ON p.id = d.page
  WHERE o.collection = :collection AND ${condition} AND doc NOT IN (SELECT doc FROM borrowed) ORDER BY doc LIMIT :limit`;
const OLDEST = documentsOf("omissions o CROSS JOIN docs d", "doc > :after");
const CHANGED = documentsOf("docs d INDEXED BY docs_rev CROSS JOIN omissions o", "rev > :rev AND +doc <= :after");
const LAST_REV = "SELECT coalesce(max(rev), 0) AS rev FROM docs";
/** After more revisions, a scan begins again without looking which documents have changed. */
const MAX_REVISIONS = 20_000;
const COUNT = "SELECT count(*) AS total FROM omissions WHERE collection = ?";
/** Usually the first is visible. A further batch blocks the thread for a few milliseconds. */
const BATCH_ROWS = { first: 20, further: 1_000 } as const;

/** `undefined` for a collection that is not searched. */
type ScopeOf = (collection: string) => AccessScope | undefined;

interface OmittedDocument {
  readonly doc: number;
  readonly captures: readonly SeenCapture[];
}

/** The search for a visible omission in one collection. */
interface Scan {
  /** The rules under which all documents up to `after` are hidden. */
  rules: string;
  after: number;
  /** Their earliest capture that only the embargo hides. */
  embargoed: string | undefined;
  /** The revision of the index when documents were last read. */
  rev: number;
  /** The next documents; `undefined` if they have to be read. */
  next: readonly OmittedDocument[] | undefined;
  /** Changes of the index are `due` only when the scan has a result. Otherwise a busy index could keep it from ending. */
  changes: "none" | "noted" | "due";
}

const NEW_SCAN: Scan = { rules: "", after: 0, embargoed: undefined, rev: 0, next: undefined, changes: "due" };

function documentOf(row: Readonly<Record<string, unknown>>): OmittedDocument {
  const urlkey = String(row["urlkey"]);
  // A form response is also hidden by the address that the form was sent to.
  const form = urlkey.includes("__wb_method=") && { url: String(row["url"]), method: "POST" };
  const times = typeof row["times"] === "string" ? row["times"].split(",") : [];
  return {
    doc: Number(row["doc"]),
    captures: times.map((time) => ({ urlkey, timestamp: timestampText(Number(time)), ...form })),
  };
}

const isAnyVisible = ({ captures }: OmittedDocument, scope: AccessScope): boolean =>
  captures.some((capture) => isVisible(scope, capture));

/** Goes back to the first document that may have gained a visible capture. */
function rewind(database: DatabaseSync | undefined, collection: string, scan: Scan, scopeOf: ScopeOf): void {
  scan.changes = "none";
  if (database === undefined) return;
  const rev = Number(database.prepare(LAST_REV).get()?.["rev"]);
  if (rev - scan.rev > MAX_REVISIONS) scan.after = 0;
  if (scan.after > 0 && rev > scan.rev) {
    const rows = database
      .prepare(CHANGED)
      .all({ collection, rev: scan.rev, after: scan.after, limit: BATCH_ROWS.further });
    const first = passHidden(scan, rows.map(documentOf), scopeOf(collection));
    if (first !== undefined) scan.after = first.doc - 1;
  }
  scan.rev = rev;
}

/**
 * Passes over changed documents that are still hidden. Otherwise each search would repeat the scan while hidden pages are
 * crawled again.
 *
 * @returns the first one that has to be scanned
 */
function passHidden(
  scan: Scan,
  changed: readonly OmittedDocument[],
  scope: AccessScope | undefined,
): OmittedDocument | undefined {
  if (changed.length === 0 || scope === undefined || rulesOf(scope) !== scan.rules) return changed[0];
  noteEmbargoed(scan, changed, scope);
  // After a full batch, more may have changed.
  return changed.find((one) => isAnyVisible(one, scope)) ?? changed[BATCH_ROWS.further - 1];
}

/** Without the cutoff, which moves every second. The rules change at most every hour. */
const rulesOf = (scope: AccessScope): string => JSON.stringify(hiddenRangesOf({ ...scope, cutoff: undefined }));

function noteEmbargoed(scan: Scan, documents: readonly OmittedDocument[], scope: AccessScope): void {
  const unembargoed = { ...scope, cutoff: undefined };
  if (scan.after === 0) scan.embargoed = undefined;
  for (const capture of documents.flatMap(({ captures }) => captures)) {
    const isEarlier = scan.embargoed === undefined || capture.timestamp < scan.embargoed;
    if (isEarlier && isVisible(unembargoed, capture) && !isVisible(scope, capture)) scan.embargoed = capture.timestamp;
  }
}

/** @returns whether a visible document was found. Otherwise `scan.next` is empty at the end, or has to be read */
function advance(scan: Scan, scope: AccessScope): boolean {
  const { next = [] } = scan;
  if (next.some((one) => isAnyVisible(one, scope))) return true;
  const rules = rulesOf(scope);
  noteEmbargoed(scan, next, scope);
  const isReleased = scan.embargoed !== undefined && (scope.cutoff === undefined || scan.embargoed <= scope.cutoff);
  const last = next.at(-1);
  if (scan.after > 0 && (rules !== scan.rules || isReleased)) Object.assign(scan, { after: 0, next: undefined });
  else if (last !== undefined) Object.assign(scan, { after: last.doc, next: undefined });
  scan.rules = rules;
  return false;
}

function textOf(row: Readonly<Record<string, unknown>>): OmittedText {
  return {
    url: String(row["url"]),
    urlkey: String(row["urlkey"]),
    timestamp: timestampText(Number(row["first"])),
    file: String(row["hash"]),
    omission: parseOmission(row["reason"]) ?? "damaged",
    isRetried: row["due_ms"] !== null,
  };
}

export class OmissionReader {
  readonly #file: string;
  readonly #scans = new Map<string, Scan>();
  #inode: string | undefined;

  constructor(file: string) {
    this.#file = file;
  }

  /** Call it when the database has changed. */
  changed(): void {
    for (const scan of this.#scans.values()) if (scan.changes === "none") scan.changes = "noted";
  }

  list(collection: string, { limit, after }: { limit: number; after: number | undefined }): OmissionList {
    using database = this.#open();
    const rows = database
      ?.prepare(NEWEST)
      .all({ collection, after: after ?? Number.MAX_SAFE_INTEGER, limit: limit + 1 });
    return {
      total: Number(database?.prepare(COUNT).get(collection)?.["total"] ?? 0),
      texts: (rows ?? []).slice(0, limit).map(textOf),
      next: rows?.[limit] && Number(rows[limit - 1]?.["doc"]),
    };
  }

  /**
   * The collections in which a reader can see such a capture. Each search asks, so what was read is cached. There is no
   * limit, because reaching it would reveal the number of hidden ones.
   */
  async withVisible(collections: readonly string[], scopeOf: ScopeOf): Promise<readonly string[]> {
    const found = new Set<string>();
    for (const scan of collections.map((name) => this.#scanOf(name))) {
      if (scan.changes === "noted" && scan.next !== undefined) Object.assign(scan, { changes: "due", next: undefined });
    }
    let open = collections;
    for (let batch = 0; open.length > 0; batch += 1) {
      if (batch > 0) await setImmediate();
      if (!this.#read(open, batch === 0 ? BATCH_ROWS.first : BATCH_ROWS.further, scopeOf)) break;
      open = open.filter((name) => {
        const scan = this.#scanOf(name);
        const scope = scan.after === 0 && scan.next?.length === 0 ? undefined : scopeOf(name);
        if (scope !== undefined && advance(scan, scope)) found.add(name);
        return scan.next === undefined;
      });
    }
    return collections.filter((name) => found.has(name));
  }

  /** The files that an earlier version has indexed, and that wait to be read again. */
  unreadFiles(): UnreadFiles | undefined {
    return this.#unlessDamaged((database) => database && renewalStateIn(database));
  }

  #scanOf(collection: string): Scan {
    const scan = this.#scans.get(collection) ?? { ...NEW_SCAN };
    this.#scans.set(collection, scan);
    return scan;
  }

  /** @returns whether the next documents of all these collections are known */
  #read(collections: readonly string[], limit: number, scopeOf: ScopeOf): boolean {
    const isUnread = (name: string): boolean => this.#scanOf(name).next === undefined;
    if (!collections.some(isUnread)) return true;
    // A rebuilt index numbers its documents anew.
    const inode = inodeOf(this.#file);
    if (inode !== this.#inode) this.#scans.clear();
    this.#inode = inode;
    this.#unlessDamaged((database) => {
      const oldest = database?.prepare(OLDEST);
      for (const collection of collections.filter(isUnread)) {
        const scan = this.#scanOf(collection);
        if (scan.changes === "due") rewind(database, collection, scan, scopeOf);
        scan.next = oldest?.all({ collection, after: scan.after, limit }).map(documentOf) ?? [];
      }
    });
    return !collections.some(isUnread);
  }

  /** The search notices a damaged index itself, or is answered by another one. */
  #unlessDamaged<T>(read: (database: DatabaseSync | undefined) => T): T | undefined {
    try {
      using database = this.#open();
      return read(database);
    } catch (error) {
      if (!isDatabaseError(error)) throw error;
      return undefined;
    }
  }

  #open(): DatabaseSync | undefined {
    if (inodeOf(this.#file) === undefined) return undefined;
    using opened = new DisposableStack();
    const database = opened.use(openReader(this.#file));
    if (!hasOmissions(database)) return undefined;
    opened.move();
    return database;
  }
}
