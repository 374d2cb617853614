/** Asks the source of a collection's copies what it allows for them, and applies that. */
import Value from "typebox/value";
import type { ArchiveServices } from "../../../archive/archive.ts";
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
import type { Verdict } from "./withheld-notes.ts";

export interface SourceCheckParts {
  readonly archive: Pick<ArchiveServices, "edits" | "erasureStore" | "history" | "policyCopies">;
  readonly calls: Pick<PeerCalls, "json">;
  readonly files: Pick<WithheldFiles, "noted" | "apply">;
  /** Whether the archive is a peer that can be called. */
  readonly isKnown: (nodeId: string) => boolean;
}

/** How far the copies were checked. Only in memory, so all are checked once after a start. */
interface Progress extends Pick<WithheldResponse, "version" | "newest"> {
  readonly peer: string;
  readonly rules: string;
  /** The sequence of the last file. */
  readonly sequence: number;
}

interface Informant {
  readonly peer: string;
  readonly isSource: boolean;
  /** A peer that stands in for a source which this archive usually reaches lifts nothing, because it may know less. */
  readonly isStandIn: boolean;
}

interface Pass extends Informant {
  readonly declared: CollectionRules;
  readonly signal: AbortSignal;
}

const CALL_MS = 60_000;
/** Leaves room for the originals of the files from which this archive has erased pages. */
const FILES_PER_CALL = COPY_SOURCES.files / 2;

export class SourceCheck {
  readonly #name: SourceName;
  readonly #parts: SourceCheckParts;
  #progress: Progress | undefined;
  /** Files with pages that the source has erased. Their other pages are shown until the rewritten files have arrived. */
  readonly #replaced = new Set<string>();

  constructor(name: SourceName, parts: SourceCheckParts) {
    this.#name = name;
    this.#parts = parts;
  }

  /**
   * @param declared - the rules of the holder's collection
   * @returns the failures, by the node id of the archive that has not answered. Silence changes nothing
   * @throws {StorageError}
   */
  async run(declared: CollectionRules, signal: AbortSignal): Promise<ReadonlyMap<string, unknown>> {
    const failures = new Map<string, unknown>();
    for (const informant of this.#informants()) {
      try {
        await this.#pass({ ...informant, declared, signal });
        break;
      } catch (error) {
        if (error instanceof StorageError || signal.aborted) throw error;
        failures.set(informant.peer, error);
      }
    }
    return failures;
  }

  /** The version of the source that applies to all copies. */
  get applied(): string | undefined {
    const { peer, version } = this.#progress ?? {};
    return peer === this.#source ? version : undefined;
  }

  get keepsErasedPages(): boolean {
    return this.#replaced.size > 0;
  }

  /** @throws what the call throws */
  async report(report: HolderReport, signal: AbortSignal): Promise<void> {
    await this.#ask({ peer: this.#source, isSource: true, signal }, [], report);
  }

  get #source(): string {
    return this.#parts.archive.edits.presentId(this.#name.source);
  }

  #informants(): readonly Informant[] {
    const { archive, isKnown } = this.#parts;
    const { relay } = archive.policyCopies.termsOf(this.#name);
    const source = isKnown(this.#source) ? [{ peer: this.#source, isSource: true, isStandIn: false }] : [];
    const peer = relay === undefined ? undefined : archive.edits.presentId(relay);
    if (peer === undefined || !isKnown(peer)) return source;
    return [...source, { peer, isSource: false, isStandIn: source.length > 0 }];
  }

  async #pass(pass: Pass): Promise<void> {
    const { archive, files } = this.#parts;
    const { peer, declared, signal } = pass;
    const { version, newest } = await this.#hear(pass, []);
    const rules = JSON.stringify([declared.access, declared.networks, this.#terms.isOverruled]);
    const before = this.#progress;
    const isSame = before?.peer === peer && before.version === version && before.rules === rules;
    const hasReturns = !isSame || before.newest !== newest;
    let sequence = isSame ? before.sequence : 0;
    const next = () => archive.policyCopies.copiesOf({ ...this.#name, after: sequence, limit: FILES_PER_CALL }, signal);
    let page = await next();
    if (page.length === 0 && !hasReturns) return;
    const notes = await files.noted(this.#name, signal);
    const left = this.#replaced.union(new Set(hasReturns ? notes.keys().filter((hash) => notes.get(hash)?.whole) : []));
    const check = async (hashes: readonly string[]) => {
      const hasPages = (hash: string) => (notes.get(hash)?.pages.length ?? 0) > 0;
      await files.apply(this.#name, await this.#verdicts(pass, hashes, hasPages), notes);
      for (const hash of hashes) left.delete(hash);
    };
    for (; page.length > 0; page = await next()) {
      await check(page.map(({ hash }) => hash));
      sequence = page.at(-1)?.sequence ?? sequence;
    }
    while (left.size > 0) await check(left.values().take(FILES_PER_CALL).toArray());
    this.#progress = { peer, version, newest, rules, sequence };
  }

  async #verdicts(pass: Pass, hashes: readonly string[], hasPages: (hash: string) => boolean): Promise<Verdict[]> {
    const { erasureStore, policyCopies } = this.#parts.archive;
    // The source does not know a file from which this archive has erased a page, but its original.
    const asked = erasureStore.withOriginals(this.#name.collection, hashes);
    const namesOf = (hash: string) =>
      asked.length === hashes.length ? [hash] : erasureStore.withOriginals(this.#name.collection, [hash]);
    const stated = await this.#hear(pass, asked.slice(0, COPY_SOURCES.files));
    const isClosed = isClosedByLevel(this.#terms, stated, pass.declared);
    const lists = (["withheld", "partly", "offered"] as const).map((word) => ({ word, listed: new Set(stated[word]) }));
    const wordOn = (hash: string) => lists.find(({ listed }) => namesOf(hash).some((one) => listed.has(one)))?.word;
    const captures = stated.hidden?.map((range) => ({
      ...{ keyFrom: range.key_from, keyTo: range.key_to, timeFrom: range.time_from, timeTo: range.time_to },
    }));
    const pages = captures && (await policyCopies.pagesToHide({ ...this.#name, hashes, captures }, pass.signal));
    const hiddenIn = (hash: string) => pages?.get(hash) ?? [];
    const held = await policyCopies.sourcesOf({ collection: this.#name.collection, hashes }, pass.signal);
    const awaited = isClosed ? [] : await this.#awaited(stated, pass.signal);
    if (!pass.isStandIn) for (const hash of hashes) this.#replaced.delete(hash);
    for (const hash of awaited) if (Array.isArray(pages?.get(hash))) this.#replaced.add(hash);
    return hashes.flatMap((hash): Verdict | [] => {
      const word = wordOn(hash);
      if (this.#replaced.has(hash)) return { hash, hidden: hiddenIn(hash), isComplete: false };
      if (word === "partly" && pass.isStandIn && !isClosed && hasPages(hash)) return [];
      // The captures of a file in the trash are not known, so they could not be hidden before it is shown again.
      const isUntold = word === "partly" && (pages === undefined || !held.has(hash));
      const isWhole = word === "withheld" || isUntold || (word !== undefined && isClosed);
      return { hash, hidden: isWhole ? "whole" : hiddenIn(hash), isComplete: word !== undefined && !pass.isStandIn };
    });
  }

  /** The replaced files whose replacements this archive has never had. */
  async #awaited({ replaced = [] }: WithheldResponse, signal: AbortSignal): Promise<readonly string[]> {
    const states = await this.#parts.archive.history.states(
      this.#name.collection,
      replaced.map(({ by }) => by),
      signal,
    );
    return replaced.flatMap(({ hash, by }) => (states.get(by)?.isHeld || states.get(by)?.cause ? [] : hash));
  }

  get #terms() {
    return this.#parts.archive.policyCopies.termsOf(this.#name);
  }

  /** Asks, and stores the level and the partners. */
  async #hear(pass: Pass, hashes: readonly string[]): Promise<WithheldResponse> {
    const stated = await this.#ask(pass, hashes);
    const isIgnored = pass.isStandIn && stated.access === "Public";
    await this.#parts.archive.policyCopies.sources.update(
      this.#name,
      (terms) => terms && (isIgnored ? terms : termsAfter(terms, stated, pass.declared, pass.isSource)),
    );
    return stated;
  }

  async #ask(
    { peer, isSource, signal }: Pick<Pass, "peer" | "isSource" | "signal">,
    hashes: readonly string[],
    report?: HolderReport,
  ): Promise<WithheldResponse> {
    const { collection } = this.#name;
    const asked = isSource ? { collection: this.#terms.remote ?? collection } : { collection, source: this.#source };
    const { status, headers, body } = await this.#parts.calls.json(
      peer,
      { method: "POST", path: COPY_SOURCES.withheldPath, body: { ...asked, hashes, report } },
      { maxBytes: COPY_SOURCES.responseBytes, signal: anySignal([signal, AbortSignal.timeout(CALL_MS)]) },
    );
    if (status !== 200) throw statusError(status, headers["retry-after"]);
    if (Value.Check(WithheldResponseSchema, body)) return body;
    throw new SyncError("BAD_LIST", { reason: "the list of withheld files is invalid" });
  }
}
