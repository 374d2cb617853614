/**
 * Asks the source of a collection's copies what it allows for them, and applies that. Where the source is silent, the peers
 * that have passed files on are asked, each about its own deliveries.
 */
import Value from "typebox/value";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { CopyOfSource } from "../../../archive/catalog/policy-copies.ts";
import type { SourceName } from "../../../archive/copies/copy-sources.ts";
import { StorageError } from "../../../archive/storage/errors.ts";
import type { CollectionRules } from "../../../contract/collections/collection-rules.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import {
  COPY_SOURCES,
  type HolderReport,
  type WithheldResponse,
  WithheldResponseSchema,
} from "../../../protocol/copy-sources.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import { SyncError, statusError } from "../errors.ts";
import { isClosedByLevel, termsAfter } from "./source-terms.ts";
import type { WithheldFiles } from "./withheld-files.ts";
import type { Note, Verdict } from "./withheld-notes.ts";

export interface SourceCheckParts {
  readonly archive: Pick<ArchiveServices, "edits" | "erasureStore" | "history" | "policyCopies">;
  readonly calls: Pick<PeerCalls, "json">;
  readonly files: Pick<WithheldFiles, "noted" | "apply">;
  /** Whether the archive is a peer that can be called. */
  readonly isKnown: (nodeId: string) => boolean;
}

/** How far the copies were checked with one archive. Only in memory, so all are checked once after a start. */
interface Progress extends Pick<WithheldResponse, "version" | "newest"> {
  /** What else the verdicts depend on. */
  readonly given: string;
  /** The sequence of the last file. */
  readonly sequence: number;
  /** A file that the archive knows. Without one, it may say nothing about a collection that is closed to this archive. */
  readonly sample: string | undefined;
}

interface Pass {
  /** The node id that the origins of its deliveries name; absent: the source is asked, about all files. */
  readonly relay?: string;
  readonly declared: CollectionRules;
  readonly signal: AbortSignal;
}

const CALL_MS = 60_000;
/** Leaves room for the originals of the files from which this archive has erased pages. */
const FILES_PER_CALL = COPY_SOURCES.files / 2;
const WORDS = ["withheld", "partly", "offered"] as const;

export class SourceCheck {
  readonly #name: SourceName;
  readonly #parts: SourceCheckParts;
  /** By `Pass.relay`. */
  readonly #progress = new Map<string | undefined, Progress>();
  /** Files with pages that the source has erased. Their other pages are shown until the rewritten files have arrived. */
  readonly #replaced = new Map<string, CopyOfSource>();
  /** The relays of the files that the source does not know, by hash. */
  readonly #unknown = new Map<string, string>();
  #isSilent = true;

  constructor(name: SourceName, parts: SourceCheckParts) {
    this.#name = name;
    this.#parts = parts;
  }

  /**
   * @param declared - the rules of the holder's collection
   * @param isDue - whether to ask a relay, by its present node id
   * @returns the failures, by the node id of the archive that has not answered. Silence changes nothing
   * @throws {StorageError}
   */
  async run(
    declared: CollectionRules,
    isDue: (relay: string) => boolean,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, unknown>> {
    const failures = new Map<string, unknown>();
    const attempt = (pass: Pass) =>
      this.#pass(pass).catch((error: unknown) => {
        if (error instanceof StorageError || signal.aborted) throw error;
        failures.set(this.#peerOf(pass), error);
      });
    const [wasSilent, isKnown] = [this.#isSilent, this.#parts.isKnown(this.#source)];
    if (isKnown) await attempt({ declared, signal });
    this.#isSilent = !isKnown || failures.size > 0;
    for (const relay of this.relays) {
      const peer = this.#peerOf({ relay });
      const isNew = wasSilent !== this.#isSilent || !this.#progress.has(relay);
      if (this.#parts.isKnown(peer) && (isNew || isDue(peer))) await attempt({ relay, declared, signal });
    }
    return failures;
  }

  /** The peers whose word is needed beside that of the source. */
  get relays(): readonly string[] {
    return this.#isSilent ? (this.#terms.relays ?? []) : [...new Set(this.#unknown.values())];
  }

  /** The version of the source that applies to all copies; `undefined` while it is silent. */
  get applied(): string | undefined {
    return this.#isSilent ? undefined : this.#progress.get(undefined)?.version;
  }

  get keepsErasedPages(): boolean {
    return this.#replaced.size > 0;
  }

  /** @throws what the call throws */
  async report(report: HolderReport, signal: AbortSignal): Promise<void> {
    await this.#ask({ signal }, [this.#progress.get(undefined)?.sample ?? []].flat(), report);
  }

  get #source(): string {
    return this.#peerOf({});
  }

  get #terms() {
    return this.#parts.archive.policyCopies.termsOf(this.#name);
  }

  #peerOf({ relay = this.#name.source }: Pick<Pass, "relay">): string {
    return this.#parts.archive.edits.presentId(relay);
  }

  async #pass(pass: Pass): Promise<void> {
    const { relay, declared, signal } = pass;
    const before = this.#progress.get(relay);
    let { sample } = before ?? {};
    const { version, newest, access } = await this.#hear(pass, sample === undefined ? [] : [sample]);
    const ofRelay = relay !== undefined && (this.#isSilent || this.#unknown.size);
    const given = JSON.stringify([declared.access, declared.networks, this.#terms.isOverruled, ofRelay]);
    // An archive that does not know the sample states no version.
    const isSame = version !== "" && before?.version === version && before.given === given;
    let notes: ReadonlyMap<string, Note> | undefined;
    const check = async (files: readonly CopyOfSource[]) => {
      const asked = files.filter(({ hash }) => relay === undefined || this.#isSilent || this.#unknown.has(hash));
      if (asked.length === 0) return;
      notes ??= await this.#parts.files.noted(this.#name, signal);
      sample = (await this.#check(pass, asked, notes)) ?? sample;
    };
    const { copiesOf, trashedOf } = this.#parts.archive.policyCopies;
    // First, so that a file which this pass moves to the trash is not asked about twice.
    if (!isSame || before.newest !== newest) await this.#eachPage(trashedOf, pass, 0, check);
    const sequence = await this.#eachPage(copiesOf, pass, isSame ? before.sequence : 0, check);
    if (relay === undefined && isSame && sequence !== before.sequence) {
      notes = undefined;
      await check([...this.#replaced.values()].slice(0, FILES_PER_CALL));
    }
    this.#progress.set(relay, { version, newest, given, sequence, sample });
    if (access === undefined && before?.sample === undefined && sample !== undefined) await this.#pass(pass);
  }

  /** @returns the sequence of the last file */
  async #eachPage(
    read: ArchiveServices["policyCopies"]["copiesOf"],
    { relay, signal }: Pass,
    first: number,
    check: (files: readonly CopyOfSource[]) => Promise<void>,
  ): Promise<number> {
    for (let after = first; ;) {
      const page = await read({ ...this.#name, peer: relay, after, limit: FILES_PER_CALL }, signal);
      if (page.length === 0) return after;
      await check(page);
      after = page.at(-1)?.sequence ?? after;
    }
  }

  /** @returns the hash of a file that the other archive knows */
  async #check(pass: Pass, files: readonly CopyOfSource[], notes: ReadonlyMap<string, Note>) {
    const { erasureStore, policyCopies } = this.#parts.archive;
    const { collection } = this.#name;
    const hashes = files.map(({ hash }) => hash);
    // The source does not know a file from which this archive has erased a page, but its original.
    const asked = erasureStore.withOriginals(collection, hashes);
    const namesOf = (hash: string) =>
      asked.length === hashes.length ? [hash] : erasureStore.withOriginals(collection, [hash]);
    const stated = await this.#hear(pass, asked.slice(0, COPY_SOURCES.files));
    const lists = WORDS.map((word) => ({ word, listed: new Set(stated[word]) }));
    const wordOn = (hash: string) => lists.find(({ listed }) => namesOf(hash).some((one) => listed.has(one)))?.word;
    const isRelayed = pass.relay !== undefined;
    const isClosed = isClosedByLevel(
      this.#terms,
      isRelayed ? { ...stated, partners: undefined } : stated,
      pass.declared,
    );
    const captures = stated.hidden?.map(
      ({ key_from: keyFrom, key_to: keyTo, time_from: timeFrom, time_to: timeTo }) => {
        return { keyFrom, keyTo, timeFrom, timeTo };
      },
    );
    const pages = captures && (await policyCopies.pagesToHide({ ...this.#name, hashes, captures }, pass.signal));
    const held = await policyCopies.sourcesOf({ collection, hashes }, pass.signal);
    const awaited = isClosed || isRelayed ? new Set<string>() : await this.#awaited(stated, pass.signal);
    const verdicts = files.flatMap((file): Verdict | [] => {
      const { hash } = file;
      const [word, hidden = []] = [wordOn(hash), pages?.get(hash)];
      const isAwaited = awaited.has(hash) && hidden !== "whole" && hidden.length > 0;
      if (!isRelayed) this.#remember(file, word !== undefined, isAwaited);
      if (isAwaited) return { hash, hidden, isComplete: false, isRelayed };
      // The captures of a file in the trash are not known, so they could not be hidden before it is shown again.
      const isUntold = word === "partly" && (pages === undefined || !held.has(hash));
      return verdictOn({ hash, word, hidden, isUntold, isClosed, isRelayed }, notes.get(hash));
    });
    await this.#parts.files.apply(this.#name, verdicts, notes);
    return lists.flatMap(({ listed }) => asked.find((hash) => listed.has(hash)) ?? [])[0];
  }

  #remember(file: CopyOfSource, isKnown: boolean, isAwaited: boolean): void {
    if (isAwaited) this.#replaced.set(file.hash, file);
    else this.#replaced.delete(file.hash);
    if (isKnown || this.#peerOf({ relay: file.peer }) === this.#source) this.#unknown.delete(file.hash);
    else this.#unknown.set(file.hash, file.peer);
  }

  /** The replaced files whose replacements this archive has never had. */
  async #awaited({ replaced = [] }: WithheldResponse, signal: AbortSignal): Promise<ReadonlySet<string>> {
    const successors = replaced.map(({ by }) => by);
    const states = await this.#parts.archive.history.states(this.#name.collection, successors, signal);
    return new Set(replaced.flatMap(({ hash, by }) => (states.get(by)?.isHeld || states.get(by)?.cause ? [] : hash)));
  }

  /** Asks, and stores the level and the partners. Only the source itself can state these. */
  async #hear(pass: Pass, hashes: readonly string[]): Promise<WithheldResponse> {
    const stated = await this.#ask(pass, hashes);
    const { sources } = this.#parts.archive.policyCopies;
    if (pass.relay === undefined)
      await sources.update(this.#name, (terms) => terms && termsAfter(terms, stated, pass.declared));
    return stated;
  }

  async #ask(
    pass: Omit<Pass, "declared">,
    hashes: readonly string[],
    report?: HolderReport,
  ): Promise<WithheldResponse> {
    const { collection } = this.#name;
    const { remote = collection } = this.#terms;
    const asked = pass.relay === undefined ? { collection: remote } : { collection, source: this.#source };
    const { status, headers, body } = await this.#parts.calls.json(
      this.#peerOf(pass),
      { method: "POST", path: COPY_SOURCES.withheldPath, body: { ...asked, hashes, report } },
      { maxBytes: COPY_SOURCES.responseBytes, signal: anySignal([pass.signal, AbortSignal.timeout(CALL_MS)]) },
    );
    if (status !== 200) throw statusError(status, headers["retry-after"]);
    if (Value.Check(WithheldResponseSchema, body)) return body;
    throw new SyncError("BAD_LIST", { reason: "the list of withheld files is invalid" });
  }
}

interface Heard extends Pick<Verdict, "hash" | "hidden" | "isRelayed"> {
  readonly word: (typeof WORDS)[number] | undefined;
  /** It has hidden captures, and it is not known which. */
  readonly isUntold: boolean;
  readonly isClosed: boolean;
}

function verdictOn({ word, isUntold, isClosed, ...verdict }: Heard, note: Note | undefined): Verdict | [] {
  // A relay does not say which pages. The source has.
  if (isUntold && verdict.isRelayed && !isClosed && note?.pages.length) return [];
  const isWhole = word === "withheld" || isUntold || (word !== undefined && isClosed);
  const isByLevel = isClosed && word === "offered";
  return { ...verdict, ...(isWhole && { hidden: "whole", isByLevel }), isComplete: word !== undefined };
}
