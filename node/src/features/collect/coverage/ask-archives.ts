/**
 * Asks this archive and its peers about the sites of a check. Totals of peers would bring back what this archive
 * restricts, so for sites with restrictions the captures are listed, filtered like those of any look-up, and counted here.
 */

import { summaryOf } from "../../../archive/catalog/sites/site-keys.ts";
import type { SiteReader } from "../../../archive/catalog/sites/site-reader.ts";
import type { SiteSummary } from "../../../archive/services/site-summaries.ts";
import type { Audience } from "../../../archive/services/view.ts";
import type { Withheld } from "../../../archive/withdrawals/withheld.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import type { KnownPeer, PeerCalls, PeerDirectory } from "../../../federation/peers/peer-calls.ts";
import { timestampOf } from "../../../model/captures/timestamp.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { COVERAGE } from "../../../protocol/coverage-messages.ts";
import type { Answers } from "./answers.ts";
import type { IndexedPages } from "./cdx-pages.ts";
import { CoverageError } from "./errors.ts";
import { type ArchiveState, START_PAGES } from "./limits.ts";
import { type DatedCapture, PeerSites } from "./peer-sites.ts";
import type { ListedSite } from "./site-list.ts";

export interface AskingDeps {
  readonly summaries: SiteReader;
  readonly withheld: Withheld;
  readonly calls: Pick<PeerCalls, "json">;
  readonly directory: PeerDirectory;
}

export interface Question {
  readonly sites: readonly ListedSite[];
  /** Those of this archive that the user may read. */
  readonly collections: readonly string[];
  readonly audience: Audience;
}

export interface AskedPeer {
  readonly peer: KnownPeer;
  readonly answers: Answers;
}

const PEERS_AT_ONCE = 16;
const ARCHIVE_MS = 15 * 60_000;
/** For peers that get one request for each site. */
const SITES_AT_ONCE = 4;
const CDX_BATCH = 200;
/** The pages of a site with restrictions for which such a peer is asked in which files they are. */
const VERIFIED_PAGES = 10;
const RESTRICTED_BATCH = 10_000;

/** A site with its position in the list. */
interface Placed extends ListedSite {
  readonly at: number;
}

export class Asking {
  readonly #deps: AskingDeps;
  readonly #question: Question;
  readonly #sites: readonly Placed[];
  readonly #signal: AbortSignal;
  #restricted: Promise<readonly boolean[]> | undefined;

  constructor(deps: AskingDeps, question: Question, signal: AbortSignal) {
    this.#deps = deps;
    this.#question = question;
    this.#sites = question.sites.map((site, at) => ({ ...site, at }));
    this.#signal = signal;
  }

  /** Never rejects: failures are recorded in the answers. */
  async run(own: Answers, peers: readonly AskedPeer[]): Promise<void> {
    const turns = new Semaphore(PEERS_AT_ONCE);
    const inTurn = async ({ peer, answers }: AskedPeer) => {
      using _turn = await turns.acquire();
      await this.#settle(answers, (signal) => this.#askPeer(peer, answers, signal));
    };
    await Promise.all([this.#settle(own, (signal) => this.#askOwn(own, signal)), ...peers.map(inTurn)]);
  }

  async #settle(answers: Answers, ask: (signal: AbortSignal) => Promise<ArchiveState>): Promise<void> {
    const ended = new AbortController();
    const timer = setTimeout(() => ended.abort(new Error("it did not finish in time")), ARCHIVE_MS);
    try {
      this.#signal.throwIfAborted();
      answers.state = await ask(anySignal([this.#signal, ended.signal]));
    } catch (error) {
      answers.state = "failed";
      answers.problem = this.#signal.aborted ? "the check was stopped" : messageOf(error);
    } finally {
      clearTimeout(timer);
      ended.abort();
    }
  }

  async #askOwn(answers: Answers, signal: AbortSignal): Promise<ArchiveState> {
    const { collections } = this.#question;
    const ask = (keys: readonly string[]) =>
      this.#deps.summaries.of({ collections, keys, withCaptures: false }, signal);
    for await (const [{ at }, summary] of inBatches(this.#sites, ask)) answers.set(at, summary);
    return "answered";
  }

  async #askPeer({ nodeId, isConnected }: KnownPeer, answers: Answers, signal: AbortSignal): Promise<ArchiveState> {
    const peer = new PeerSites(this.#deps.calls, nodeId, this.#question.audience);
    // Without a session its record may be absent or outdated. Any call makes a handshake, which renews it.
    if (!isConnected) await peer.connect(signal);
    const { features } = this.#deps.directory.known().find((one) => one.nodeId === nodeId) ?? {};
    this.#restricted ??= this.#findRestricted();
    const restricted = await this.#restricted;
    if (features?.includes(COVERAGE.feature) !== true) return this.#askCdxServer(peer, restricted, answers, signal);
    const toList: Placed[] = [];
    for await (const [site, summary] of inBatches(this.#sites, (keys) => peer.summaries(keys, false, signal))) {
      if (summary.pages > 0 && restricted[site.at] !== false) toList.push(site);
      else answers.set(site.at, summary);
    }
    for await (const [{ at }, listed] of inBatches(toList, (keys) => peer.summaries(keys, true, signal))) {
      answers.set(at, summaryOf(await this.#shown(listed.captures ?? [], signal), listed.more === true));
    }
    return "answered";
  }

  async #askCdxServer(
    peer: PeerSites,
    restricted: readonly boolean[],
    answers: Answers,
    signal: AbortSignal,
  ): Promise<ArchiveState> {
    const collections = await peer.collections(signal);
    if (collections === undefined || !(await peer.hasCdxServer(signal))) {
      return this.#askForStartPages(peer, answers, signal);
    }
    for (let done = 0; done < this.#sites.length; done += CDX_BATCH) {
      const found = new Map<number, SiteSummary>();
      await eachSite(this.#sites.slice(done, done + CDX_BATCH), async (site) => {
        const pages = await peer.indexed(site, collections, signal);
        const isOpen = restricted[site.at] === false;
        found.set(site.at, isOpen ? summaryOf(pages.captures, pages.more) : await this.#verified(peer, pages, signal));
      });
      // The peer answers this archive, which may read more than the user. So a collection must not have been closed.
      const still = new Set(await peer.collections(signal));
      if (!collections.every((name) => still.has(name))) {
        throw new CoverageError("PEER_FAILED", { reason: "fewer collections than at first" });
      }
      for (const [at, summary] of found) answers.set(at, summary);
    }
    return "answered";
  }

  /** Counts only captures whose files are known, because this archive also withholds captures by their file. */
  async #verified(peer: PeerSites, { captures, more }: IndexedPages, signal: AbortSignal): Promise<SiteSummary> {
    const candidates = (await this.#shown(captures, signal)).toSorted(
      (a, b) => Number(b.timestamp) - Number(a.timestamp),
    );
    const pages = [...Map.groupBy(candidates, ({ urlkey }) => urlkey).values()];
    const shown: (readonly DatedCapture[])[] = [];
    for (const versions of pages.slice(0, VERIFIED_PAGES)) {
      shown.push(await this.#shown(await peer.withFiles(versions, signal), signal));
    }
    return summaryOf(shown.flat(), more || pages.length > VERIFIED_PAGES);
  }

  /** A start page shows that a site is held. Its absence shows nothing, because the peer may have other pages. */
  async #askForStartPages(peer: PeerSites, answers: Answers, signal: AbortSignal): Promise<ArchiveState> {
    const now = timestampOf(new Date());
    await eachSite(this.#sites.slice(0, START_PAGES), async ({ site, at }) => {
      answers.set(at, summaryOf(await this.#shown(await peer.startPage(site, now, signal), signal), true));
    });
    return "start-pages";
  }

  async #shown<C extends DatedCapture>(captures: readonly C[], signal: AbortSignal): Promise<readonly C[]> {
    const withheld = await this.#deps.withheld(captures, signal, this.#question.audience);
    return captures.filter((capture) => !withheld.has(capture));
  }

  async #findRestricted(): Promise<readonly boolean[]> {
    const found: (readonly boolean[])[] = [];
    for (let at = 0; at < this.#sites.length; at += RESTRICTED_BATCH) {
      const keys = this.#sites.slice(at, at + RESTRICTED_BATCH).map(({ key }) => key);
      found.push(await this.#deps.summaries.restricted(keys, this.#question.audience, this.#signal));
    }
    return found.flat();
  }
}

async function eachSite(sites: readonly Placed[], ask: (site: Placed) => Promise<void>): Promise<void> {
  const waiting = sites.values();
  const work = async () => {
    for (const site of waiting) await ask(site);
  };
  await Promise.all(Array.from({ length: SITES_AT_ONCE }, work));
}

/** @param ask - answers for the first sites, at least one */
async function* inBatches(
  sites: readonly Placed[],
  ask: (keys: readonly string[]) => Promise<readonly SiteSummary[]>,
): AsyncGenerator<readonly [Placed, SiteSummary], void> {
  for (let done = 0; done < sites.length;) {
    const batch = sites.slice(done, done + COVERAGE.sites);
    const summaries = await ask(batch.map(({ key }) => key));
    for (const [at, site] of batch.entries()) {
      const summary = summaries[at];
      if (summary !== undefined) yield [site, summary];
    }
    done += summaries.length;
  }
}
