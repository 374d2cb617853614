/** Starts coverage checks, and keeps their results for a while. Nothing is written to the volume. */

import { randomBytes } from "node:crypto";
import { type AccessPolicy, audienceOf } from "../../../archive/access.ts";
import { type Caller, identityOf } from "../../../archive/caller.ts";
import { MAX_SEARCH_PEERS } from "../../../contract/documents/search-peers.ts";
import { type KnownPeer, maySearch } from "../../../federation/peers/peer-calls.ts";
import { ThreadPool } from "../../../platform/threads/thread-pool.ts";
import { Answers } from "./answers.ts";
import { Asking, type AskingDeps, type Question } from "./ask-archives.ts";
import { askOtherArchive, type OtherAskingDeps } from "./ask-other-archive.ts";
import type { CheckResults, Recipients } from "./coverage-service.ts";
import { CoverageError } from "./errors.ts";
import type { CheckScope } from "./limits.ts";
import type { CheckStatus } from "./schemas.ts";
import type { readSiteList, SiteList } from "./site-list.ts";
import { siteResults } from "./site-results.ts";

export interface CoverageChecksDeps extends AskingDeps, OtherAskingDeps {
  readonly access: Pick<AccessPolicy, "allReadable" | "watchRestrictions">;
  /** The names of all collections, because the restrictions of each apply to the captures of peers. */
  readonly collections: () => readonly string[];
  readonly self: () => { readonly nodeId: string; readonly name: string };
  readonly peerName: (nodeId: string) => string;
}

const MAX_RUNNING = 2;
/** Checks that wait only for Memento and CDX archives can take hours, and must not keep others from starting. */
const MAX_SLOW = 4;
/** Checks are dropped when they are unused for this long, or to make room, least recently used first. */
const KEPT = { ms: 3_600_000, checks: 50, bytes: 128 * 1024 ** 2 };
const READER = { name: "site list", threads: 1, queue: 4, idleMs: 5_000, workerData: undefined };
const READING_MS = 60_000;

interface Check extends Pick<CheckStatus, "id" | "startedAt" | "otherPeers"> {
  readonly recipients: Recipients;
  readonly owner: string | undefined;
  readonly list: SiteList;
  readonly question: Question;
  readonly answers: readonly Answers[];
  readonly sizeBytes: number;
  readonly isRestrictedMore: () => boolean;
  readonly stopped: AbortController;
  readonly expiry: NodeJS.Timeout;
  isOutdated: boolean;
}

/** Checks are kept in memory, and only whoever started one can use it. All methods throw `CoverageError`. */
export class CoverageChecks {
  readonly #deps: CoverageChecksDeps;
  /** Least recently used first. */
  readonly #checks = new Map<string, Check>();
  readonly #running = new Map<Check, Promise<void>>();
  readonly #reader = new ThreadPool<{ readonly read: typeof readSiteList }>({
    ...READER,
    url: new URL("./site-list.worker.ts", import.meta.url),
    resourceLimits: { maxOldGenerationSizeMb: 1_024 },
  });

  constructor(deps: CoverageChecksDeps) {
    this.#deps = deps;
  }

  /** @returns the id of the check, as soon as the list is read */
  async start(bytes: Uint8Array, recipients: Recipients, caller: Caller, signal: AbortSignal): Promise<string> {
    this.#checkRoom(recipients);
    return this.#begin(await this.#reader.run("read", bytes, { signal, limitMs: READING_MS }), recipients, caller);
  }

  /** Replaces a check by a new one of the same list. @returns its id */
  repeat(id: string, caller: Caller): string {
    const check = this.#find(id, caller);
    const repeated = this.#begin(check.list, check.recipients, caller, check);
    this.#drop(check);
    return repeated;
  }

  /** Keeps the answers that have arrived. */
  async stop(id: string, caller: Caller): Promise<void> {
    const check = this.#find(id, caller);
    check.stopped.abort();
    await this.#running.get(check);
  }

  /** Also stops it. */
  remove(id: string, caller: Caller): void {
    this.#drop(this.#find(id, caller));
  }

  results(id: string, caller: Caller): CheckResults {
    const check = this.#find(id, caller);
    check.isOutdated ||= check.isRestrictedMore() || !this.#mayStillSee(caller, check.question);
    if (check.isOutdated) check.stopped.abort();
    const { startedAt, otherPeers, list, isOutdated } = check;
    const { scope } = check.recipients;
    const { sites, ...skipped } = list;
    const answers = isOutdated ? [] : check.answers;
    const { totals, ...results } = siteResults(isOutdated ? [] : sites, answers);
    const progress = this.#running.has(check) ? "running" : "finished";
    const status = (since?: string): CheckStatus => ({
      ...{ id, startedAt, scope, otherPeers, ...skipped },
      state: isOutdated ? "outdated" : progress,
      sites: sites.length,
      archives: answers.map((one) => one.status),
      totals: totals(since),
    });
    return { status, ...results };
  }

  async close(): Promise<void> {
    for (const check of this.#checks.values()) this.#drop(check);
    await Promise.all([this.#reader.close(), ...this.#running.values()]);
  }

  #begin(list: SiteList, recipients: Recipients, caller: Caller, replaced?: Check): string {
    this.#checkRoom(recipients, replaced);
    const others = [...new Set(recipients.archives)].map((id) => this.#answersOf(id, list));
    const { access, directory, self, peerName, collections } = this.#deps;
    const { sites } = list;
    const known = directory.known();
    const peers = known.filter((peer) => isInScope(peer, recipients.scope)).sort((a, b) => rankOf(a) - rankOf(b));
    const ofPeers = peers.map((peer, at) => {
      const { nodeId, isTrusted } = peer;
      const archive = { nodeId, name: peerName(nodeId), trust: isTrusted ? "trusted" : "untrusted" } as const;
      const answers = new Answers(archive, at < MAX_SEARCH_PEERS ? sites.length : 0);
      if (at >= MAX_SEARCH_PEERS) answers.state = "not-asked";
      return { peer, answers };
    });
    const asked = ofPeers.slice(0, MAX_SEARCH_PEERS);
    const own = new Answers({ ...self(), trust: "self" }, sites.length);
    const readable = access.allReadable(caller).map(({ name }) => name);
    const check: Check = {
      ...{ id: randomBytes(12).toString("hex"), owner: identityOf(caller), list, recipients },
      startedAt: new Date().toISOString(),
      otherPeers: known.length - peers.length,
      question: { sites, collections: readable, audience: audienceOf(caller) ?? "public" },
      answers: [own, ...ofPeers.map(({ answers }) => answers), ...others],
      sizeBytes: sites.reduce(
        (sum, { site }) => sum + 2 * site.length + 100 + 13 * (asked.length + others.length + 1),
        0,
      ),
      isRestrictedMore: this.#watchRestrictions(collections()),
      stopped: new AbortController(),
      expiry: setTimeout(() => this.#expire(check), KEPT.ms).unref(),
      isOutdated: false,
    };
    const { question, stopped } = check;
    const work = async () => {
      await Promise.all([
        new Asking(this.#deps, question, stopped.signal).run(own, asked),
        ...others.map((answers) => askOtherArchive(this.#deps, question, answers, stopped.signal)),
      ]);
      this.#running.delete(check);
      if (this.#checks.has(check.id)) check.expiry.refresh();
    };
    this.#running.set(check, work());
    this.#checks.set(check.id, check);
    this.#makeRoom();
    return check.id;
  }

  #answersOf(id: string, { sites }: SiteList): Answers {
    const address = this.#deps.otherArchives.get(id)?.address;
    if (address === undefined) throw new CoverageError("ARCHIVE_UNKNOWN", { id });
    return new Answers(
      { nodeId: id, name: address.name, trust: "untrusted", protocol: address.protocol },
      sites.length,
    );
  }

  /** The time of a check that still runs begins again when it ends. */
  #expire(check: Check): void {
    if (!this.#running.has(check)) this.#drop(check);
  }

  /** A new collection may come with exclusions, or get some later. */
  #watchRestrictions(names: readonly string[]): () => boolean {
    const watch = this.#deps.access.watchRestrictions(names);
    const watched = new Set(names);
    return () => watch() || this.#deps.collections().some((name) => !watched.has(name));
  }

  #mayStillSee(caller: Caller, { audience, collections }: Question): boolean {
    const readable = new Set(this.#deps.access.allReadable(caller).map(({ name }) => name));
    return (audience === "public" || audienceOf(caller) === audience) && collections.every((one) => readable.has(one));
  }

  #checkRoom({ archives = [] }: Recipients, replaced?: Check): void {
    const running = [...this.#running.keys()].filter((one) => one !== replaced && !one.stopped.signal.aborted);
    const asking = (isOther: boolean) =>
      running.filter(({ answers }) =>
        answers.some(({ state, archive }) => state === "asking" && (archive.protocol !== undefined) === isOther),
      ).length;
    if (asking(false) >= MAX_RUNNING || (archives.length > 0 && asking(true) >= MAX_SLOW)) {
      throw new CoverageError("CHECKS_BUSY", { running: running.length });
    }
  }

  #makeRoom(): void {
    let bytes = [...this.#checks.values()].reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
    for (const check of this.#checks.values()) {
      if (this.#checks.size <= KEPT.checks && bytes <= KEPT.bytes) return;
      if (this.#running.has(check)) continue;
      this.#drop(check);
      bytes -= check.sizeBytes;
    }
  }

  #find(id: string, caller: Caller): Check {
    const check = this.#checks.get(id);
    if (check === undefined || check.owner !== identityOf(caller)) throw new CoverageError("CHECK_UNKNOWN", {});
    check.expiry.refresh();
    this.#checks.delete(id);
    this.#checks.set(id, check);
    return check;
  }

  #drop(check: Check): void {
    check.stopped.abort();
    clearTimeout(check.expiry);
    this.#checks.delete(check.id);
  }
}

/** The peers that searches use. Unlike a search, a check also counts those that are down, because they may hold a site. */
function isInScope(peer: KnownPeer, scope: CheckScope): boolean {
  return scope !== "local" && (peer.isTrusted || scope === "all") && maySearch(peer) && peer.weight > 0;
}

const rankOf = ({ isTrusted, isConnected }: KnownPeer): number => (isTrusted ? 0 : 2) + (isConnected ? 0 : 1);
