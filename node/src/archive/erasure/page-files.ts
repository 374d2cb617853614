/**
 * For the erasure of pages: finds the files that have captures of given pages, tells whether such a file can be rewritten, and
 * writes its copy without these captures.
 */

import { randomUUID } from "node:crypto";
import { rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { DAY_MS } from "../../contract/time-units.ts";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import type { ErasureRefusal } from "../../model/takedowns/page-erasure.ts";
import { placeKey } from "../captures/record-place.ts";
import { surt } from "../captures/surt.ts";
import { type AccessScope, isVisible } from "../catalog/access.ts";
import type { Attachment } from "../catalog/attachments.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { EditService } from "../edits/edits.ts";
import type { FileHistory } from "../history/file-history.ts";
import type { FileName } from "../history/file-state.ts";
import { collectionOf, isIndexed } from "../history/listed-names.ts";
import type { ArchiveParser } from "../ingest/archive-parser.ts";
import { findAttachments } from "../ingest/find-attachments.ts";
import type { FinishedFile, IngestService } from "../ingest/ingest-service.ts";
import type { FileIntegrity } from "../integrity/file-integrity.ts";
import type { StoredFiles } from "../services/stored-files.ts";
import type { BlobStore } from "../storage/blob-store.ts";
import { hasDictionary } from "../warc/index.ts";
import { hiddenCaptures, hidingOf } from "../withdrawals/hidden-captures.ts";
import type { Loss } from "../withdrawals/hidden-preview.ts";
import { knownVersions } from "../withdrawals/known-versions.ts";
import type { RecordIds } from "../withdrawals/record-ids.ts";
import type { Separation } from "../withdrawals/separate-hidden.ts";
import { candidateFiles } from "./candidate-files.ts";
import type { Erasure, Rewrite } from "./erasure-store.ts";
import { rewriteFailure } from "./errors.ts";
import { erasedCaptures, scopeWithout } from "./page-scope.ts";
import type { Rewritten } from "./rewrite-file.ts";
import { UnreadFiles, type UnreadParts } from "./unread-files.ts";

interface PageFileParts extends UnreadParts {
  readonly index: Pick<CaptureIndex, "read" | "scan" | "attach">;
  readonly parser: Pick<ArchiveParser, "findPages" | "findAttached" | "rewrite" | "separate">;
  readonly recordIds: Pick<RecordIds, "learn" | "hide" | "attachedIn" | "noteErased" | "unattributed">;
  readonly blobs: Pick<BlobStore, "checkRoom">;
  readonly integrity: Pick<FileIntegrity, "openToCopy">;
  readonly ingest: Pick<IngestService, "withdrawnFiles">;
  readonly edits: Pick<EditService, "list">;
  readonly history: Pick<FileHistory, "freedFiles">;
  readonly stored: Pick<StoredFiles, "damaged" | "sourceOf" | "check">;
  readonly scopeOf: (collection: string) => AccessScope | undefined;
  readonly lossOf: (change: Readonly<Record<"before" | "after", AccessScope>>, signal: AbortSignal) => Promise<Loss>;
  /** A folder for the copies while they are written. It is on the volume of the stored files, and each start empties it. */
  readonly incoming: string;
}

export interface FileWithPages<Page> extends FileName {
  readonly filename?: string | undefined;
  readonly pages: readonly Page[];
}

/**
 * How many files one query of the capture index covers. The number is small, because the query may read every capture of these
 * files, and other lookups wait meanwhile.
 */
const FILES_PER_CALL = 20;
const BATCH = 1_000;

export class PageFiles {
  readonly unread: UnreadFiles;
  readonly #parts: PageFileParts;

  constructor(parts: PageFileParts) {
    this.#parts = parts;
    this.unread = new UnreadFiles(parts);
  }

  /**
   * Finds the files that have a capture of any of the pages. Includes the files in the trash and in the quarantine of a mirror.
   *
   * @param after - searches only the files with a higher `sequence`, which numbers all files in the order of storing; 0 for all
   * @param only - limits the search to one collection, without its trash and quarantine
   * @returns the files, and the value of `after` for a later search that should see only newer files
   */
  async search<Page extends AddressInTime>(
    pages: readonly Page[],
    { after, only }: { readonly after: number; readonly only?: string },
    signal: AbortSignal,
  ): Promise<{ readonly files: readonly FileWithPages<Page>[]; readonly sequence: number }> {
    const { index } = this.#parts;
    const files: FileWithPages<Page>[] = [];
    const isWanted = ({ collection }: CatalogBlob) => only === undefined || collection === only;
    const add = async (wanted: readonly CatalogBlob[]): Promise<void> => {
      for (const [name, blobs] of Map.groupBy(wanted, ({ collection }) => collection))
        files.push(...(await this.#among(name, blobs, pages, signal)));
    };
    // A later search passes only the new files, which costs less than looking up each page again.
    const { sequences, last: indexed } =
      after === 0 ? await candidateFiles(index, pages, only, signal) : { sequences: [], last: after };
    for (let at = 0; at < sequences.length; at += FILES_PER_CALL) {
      const wanted = (await index.read("blobsOf", sequences.slice(at, at + FILES_PER_CALL), signal)).filter(isWanted);
      for (const { sequence } of wanted)
        await findAttachments(this.#parts, { after: sequence - 1, last: sequence }, signal);
      await add(wanted);
    }
    for (let sequence = indexed; ;) {
      const batch = await index.read("blobsAfter", { sequence, limit: FILES_PER_CALL }, signal);
      const wanted = batch.filter(isWanted);
      const [first, last] = [wanted[0], wanted.at(-1)];
      if (first && last) await findAttachments(this.#parts, { after: first.sequence - 1, last: last.sequence }, signal);
      await add(wanted);
      sequence = batch.at(-1)?.sequence ?? sequence;
      if (batch.length < FILES_PER_CALL) return { files, sequence };
    }
  }

  /**
   * Finds the freed files of a collection that have any of the pages. Only peers have their bytes, so this relies on the
   * captures that the index remembers. A freed file for which it remembers none is assumed to have all the pages.
   */
  async freed<Page extends AddressInTime>(
    collection: string,
    pages: readonly Page[],
    signal: AbortSignal,
  ): Promise<readonly FileWithPages<Page>[]> {
    const hashes: string[] = [];
    for await (const hash of this.#parts.history.freedFiles(collection, signal)) hashes.push(hash);
    const found = await this.#listed(collection, hashes, pages, signal);
    return Array.from(found, ([hash, own]) => ({ collection, hash, pages: own }));
  }

  /** Reads a file to find out which of the pages it has captures of. @param file - by hash if it is stored, otherwise by path */
  async read<Page extends AddressInTime>(
    file: ({ readonly hash: string } | { readonly path: string }) & { readonly size: number },
    pages: readonly Page[],
    signal: AbortSignal,
  ): Promise<readonly Page[]> {
    const found = await this.#parts.parser.findPages({ ...file, pages }, file.size, signal);
    return pages.filter((_page, at) => found[at]);
  }

  /** The attached records of a page in the present files of a collection. Call it after a `search`, which completes them. */
  async attachedTo(collection: string, page: AddressInTime, signal: AbortSignal): Promise<readonly Attachment[]> {
    const found = await this.#parts.index.read("attachmentsOf", { collection, ranges: erasedCaptures(page) }, signal);
    return found.filter(({ isHeld }) => isHeld);
  }

  /**
   * The present and former files with attached records of a page. Call it after a `search`, which passes each file once, whereas
   * the records of an unread file and the page of an orphan can become known later.
   */
  async withAttached(page: Erasure, signal: AbortSignal): Promise<readonly FileName[]> {
    const { collection } = page;
    const found = await this.#parts.index.read(
      "attachmentsWithTrash",
      { collection, ranges: erasedCaptures(page) },
      signal,
    );
    return Array.from(new Set(found.map(({ hash }) => hash)), (hash) => ({ collection, hash }));
  }

  /** Whether a record of the file belongs to the page only by an id in another file. */
  async hasOrphansOf({ collection, hash }: FileName, page: AddressInTime, signal: AbortSignal): Promise<boolean> {
    const orphans = new Set((await this.#parts.index.read("orphansIn", { collection, hash }, signal)).map(placeKey));
    if (orphans.size === 0) return false;
    const attached = await this.attachedTo(collection, page, signal);
    return attached.some((one) => one.hash === hash && orphans.has(placeKey(one)));
  }

  /** See `RecordIds.learn`. */
  attachOrphans(collection: string, signal: AbortSignal): Promise<boolean> {
    return this.#parts.recordIds.learn(collection, signal);
  }

  /** See `RecordIds.hide`. */
  hideOrphans(collection: string, signal: AbortSignal): Promise<void> {
    return this.#parts.recordIds.hide(collection, signal);
  }

  /** See `RecordIds.unattributed`. */
  unattributed(erasure: Erasure, rewrites: readonly Rewrite[], signal: AbortSignal) {
    return this.#parts.recordIds.unattributed(erasure, rewrites, signal);
  }

  /** Whether a holder that hides only addresses and periods may still show an attached record of the page. */
  hasUntoldAttachments(collection: string, page: AddressInTime, signal: AbortSignal): Promise<boolean> {
    return this.#parts.index.read("hasUntoldAttachments", { collection, ranges: hiddenCaptures(page) }, signal);
  }

  /** Whether the file has attached records of the page, or may have. */
  async hasAttached({ collection, hash }: FileName, page: AddressInTime, signal: AbortSignal): Promise<boolean> {
    const query = { collection, hashes: [hash], captures: erasedCaptures(page) };
    return (await this.#parts.index.read("filesWithAttached", query, signal)).length > 0;
  }

  held({ collection, hash }: FileName, signal: AbortSignal): Promise<CatalogBlob | undefined> {
    return this.#parts.index.read("blob", { collection, hash }, signal);
  }

  async refusalOf(file: CatalogBlob): Promise<ErasureRefusal | undefined> {
    const { stored, integrity } = this.#parts;
    if ((await stored.sourceOf(file.hash)) !== undefined) return "in-place";
    if (await this.#isGrowing(file)) return "growing";
    if (file.damagedRanges > 0 || file.reason !== undefined || stored.damaged.has(file.hash)) return "damaged";
    if (file.compression !== "zstd") return undefined;
    await using source = await integrity.openToCopy(file.hash);
    return (await hasDictionary(source)) ? "unsupported" : undefined;
  }

  /**
   * Whether the file, rewritten without the pages, would still have other captures that its collection hides. Holders get such
   * a file only if they are custodians.
   */
  async hidesOthers(file: CatalogBlob, pages: readonly AddressInTime[], signal: AbortSignal): Promise<boolean> {
    const [shown, kept] = [this.#parts.scopeOf(file.collection), scopeWithout(pages)];
    for (let skip = 0; skip < file.captures; skip += BATCH) {
      const query = { sequence: file.sequence, skip, limit: BATCH };
      const captures = await this.#parts.index.read("blobCaptures", query, signal);
      if (captures.some((one) => isVisible(kept, one) && !(shown && isVisible(shown, one)))) return true;
    }
    return false;
  }

  /**
   * Counts the captures that erasing `pages` would destroy, and the revisits that would lose their content. Captures that are
   * hidden now count too, because they could be shown again later.
   *
   * @param erased - the pages of erasures that are already in force. Their captures are lost anyway, and are not counted
   */
  lossOf(collection: string, pages: readonly AddressInTime[], erased: readonly AddressInTime[], signal: AbortSignal) {
    const [before, after] = [scopeWithout(erased, collection), scopeWithout([...erased, ...pages], collection)];
    return this.#parts.lossOf({ before, after }, signal);
  }

  /** Writes a copy without the pages to a temporary file, passes it to `store`, and then removes it. */
  async rewrite(
    { collection, hash, size, origin }: CatalogBlob,
    pages: readonly AddressInTime[],
    store: (rewritten: Rewritten, path: string) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const hasVersions =
      origin?.kind === "source" || [...(await knownVersions(this.#parts, collection)).values()].includes(hash);
    await this.#rewrite({ collection, hash, size, hasVersions }, pages, store, signal);
  }

  /** The same for a file that has arrived and is not stored. */
  rewriteUnstored<T>(
    { collection, hash, size, path: source }: FinishedFile & FileName,
    pages: readonly AddressInTime[],
    store: (rewritten: Rewritten, path: string) => Promise<T>,
    signal: AbortSignal,
  ): Promise<T> {
    return this.#rewrite({ collection, hash, size, source, hasVersions: false }, pages, store, signal);
  }

  async #rewrite<T>(
    {
      collection,
      size,
      ...file
    }: FileName & { readonly size: number; readonly source?: string; readonly hasVersions: boolean },
    pages: readonly AddressInTime[],
    store: (rewritten: Rewritten, path: string) => Promise<T>,
    signal: AbortSignal,
  ): Promise<T> {
    const { blobs, parser, incoming, recordIds, stored } = this.#parts;
    await blobs.checkRoom(size);
    const name = { collection, hash: file.hash };
    const known = await recordIds.attachedIn(name, pages, signal);
    const path = join(incoming, `${randomUUID()}.spool`);
    try {
      const input = { ...file, pages, path, known: file.source === undefined ? known : [] };
      const { erased, ...rewritten } = await parser.rewrite(input, size, signal).catch(async (error: unknown) => {
        // The check lists a stored file as damaged, which starts its repair.
        if (signal.aborted || file.source !== undefined || (await stored.check(file.hash, signal, true))) throw error;
        throw rewriteFailure("it is damaged");
      });
      await recordIds.noteErased(name, pages, erased, known);
      return await store(rewritten, path);
    } finally {
      await rm(path, { force: true });
    }
  }

  /** See `separateHidden`. An embargo hides all new pages alike, so it does not count. */
  async separate(collection: string, paths: Omit<Separation, "ranges">, signal: AbortSignal): Promise<boolean> {
    const { scopeOf, blobs, parser } = this.#parts;
    const ranges = (scopeOf(collection)?.hidings ?? []).flatMap((hiding) => hiding.ranges());
    if (ranges.length === 0) return false;
    const { size } = await stat(paths.path);
    await blobs.checkRoom(size);
    return parser.separate({ ...paths, ranges }, size, signal);
  }

  /**
   * Whether the file may still be growing at its source: it arrived within the last day, and its name ends in `.open` or it has
   * replaced a shorter version. Such a file is not rewritten yet, because the archive would refuse all longer versions of a
   * file that is taken down, and so miss their new captures.
   */
  async #isGrowing({ collection, hash, filename, origin, receivedAt }: CatalogBlob): Promise<boolean> {
    if (origin?.kind !== "source" || Date.now() - Date.parse(receivedAt) > DAY_MS) return false;
    const replacements = await this.#parts.ingest.withdrawnFiles.replacementsIn(collection);
    return filename?.endsWith(".open") === true || [...replacements.values()].includes(hash);
  }

  /** Finds those of the files that have any of the pages. @param name - the collection or shelf that has the files */
  async #among<Page extends AddressInTime>(
    name: string,
    blobs: readonly CatalogBlob[],
    pages: readonly Page[],
    signal: AbortSignal,
  ): Promise<readonly FileWithPages<Page>[]> {
    const collection = collectionOf(name);
    const hashes = blobs.map(({ hash }) => hash);
    const listed = await this.#listed(isIndexed(name) ? name : collection, hashes, pages, signal);
    // The attached records of a file that an earlier release has moved into the trash are stored under the shelf's name.
    const onShelf = isIndexed(name) ? undefined : await this.#listed(name, hashes, pages, signal);
    const files: FileWithPages<Page>[] = [];
    for (const { hash, size, filename, damaged } of blobs) {
      const possible = pages.filter((page) => listed.get(hash)?.includes(page) || onShelf?.get(hash)?.includes(page));
      // Files in the trash are not indexed, so they are read. A file that cannot be read is assumed to have the pages.
      const mustRead = !isIndexed(name) && possible.length > 0;
      const own = mustRead ? await this.read({ hash, size }, possible, signal).catch(() => possible) : possible;
      const isInDamage = (page: Page) =>
        damaged.some(({ uri }) => uri !== undefined && hidingOf(erasedCaptures(page)).hides(surt(uri), undefined));
      const found = pages.filter((page) => own.includes(page) || isInDamage(page));
      if (found.length > 0) files.push({ collection, hash, filename, pages: found });
    }
    return files;
  }

  /**
   * Maps the hash of each file in `among` to those of the pages that it may have, according to the capture index. That includes
   * files that have left the collection; if the index remembers no captures of one, it is assumed to have all the pages. Few
   * files have any of the pages, so one query for all pages narrows down the files before each page is looked up.
   */
  async #listed<Page extends AddressInTime>(
    collection: string,
    among: readonly string[],
    pages: readonly Page[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, readonly Page[]>> {
    const having = async (hashes: readonly string[], wanted: readonly Page[]) => {
      if (hashes.length === 0) return [];
      const captures = wanted.flatMap(erasedCaptures);
      return this.#parts.index.read("filesThatMayHave", { collection, hashes, captures }, signal);
    };
    const hits = await having(among, pages);
    const found = new Map<string, readonly Page[]>();
    for (const page of pages)
      for (const hash of await having(hits, [page])) found.set(hash, [...(found.get(hash) ?? []), page]);
    return found;
  }
}
