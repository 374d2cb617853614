/** Joins the entries of campaigns with their stored definitions. */
import { isDeepStrictEqual } from "node:util";
import type { Entry, SettingsView } from "../../../../archive/settings/settings.ts";
import { patternsProblem } from "../../../../contract/settings/crawl-patterns.ts";
import type { Participation } from "../../../../contract/settings/participations.ts";
import { scheduleProblem } from "../../../../platform/scheduling/schedule.ts";
import type { CampaignDefinition } from "../../../../protocol/campaign.ts";
import { seedLines } from "../../../../protocol/campaign-seeds.ts";
import { hasUnknownTerms } from "../../../../protocol/campaign-terms.ts";
import type { ListedSeed } from "../campaign-service.ts";
import { CampaignError } from "../errors.ts";
import { isApprovedInAdvance } from "./approval.ts";
import type { CampaignPeers } from "./campaign-peers.ts";
import { type DefinitionStore, ownRef, type StoredCampaign } from "./definition-store.ts";
import { FirstSeeds } from "./first-seeds.ts";
import { refOf } from "./follower.ts";
import type { CampaignSeed, HeldCampaign } from "./interfaces.ts";

interface HeldParts {
  readonly settings: SettingsView;
  readonly store: DefinitionStore;
  readonly peers: CampaignPeers;
  /** Called when a listener throws. */
  readonly failed: (error: unknown) => void;
}

const EVERYTHING = Number.MAX_SAFE_INTEGER;
const READ_BLOCK_MS = 60_000;

/** In the journal, so they survive a restore and a failover. Only on the primary. */
export class HeldCampaigns {
  readonly #parts: HeldParts;
  readonly #listeners = new Set<() => void>();
  readonly #firstSeeds = new WeakMap<HeldCampaign["sites"], FirstSeeds>();
  #all: readonly HeldCampaign[] = [];

  constructor(parts: HeldParts) {
    this.#parts = parts;
    parts.store.onChange(this.refresh);
    parts.settings.onChange("crawls", this.refresh);
    parts.settings.onChange("participations", this.refresh);
  }

  /** The same array until one of them changes. Empty until the component has started. */
  readonly all = (): readonly HeldCampaign[] => this.#all;

  /** By local name. */
  readonly get = (name: string): HeldCampaign | undefined => this.#all.find((one) => one.name === name);

  /** Called synchronously after any campaign has changed, appeared or gone. @returns unsubscribes */
  readonly onChange = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  /** The current seeds of a site that this archive has approved: the only ones that it may fetch. */
  readonly seedsOf = async (name: string, site: string, signal: AbortSignal): Promise<readonly CampaignSeed[]> => {
    const held = this.get(name);
    const stored = this.storedOf(name);
    if (held === undefined || stored === undefined || held.ended !== undefined) return [];
    if (held.definition.terms_since > held.approved) return [];
    try {
      const seeds: CampaignSeed[] = [];
      for (const position of stored.sites.blocksOf(site)) {
        const lines = seedLines(await this.#blockAt(stored, position, signal));
        const ofSite = lines.filter((line) => line.site === site);
        // Copies, because substrings would keep the whole block in memory.
        for (const { url, since } of ofSite) seeds.push({ url: Buffer.from(url).toString(), since });
      }
      return seeds.filter(({ since }) => since <= held.approved);
    } catch (error) {
      if (error instanceof CampaignError && this.storedOf(name) !== stored) return this.seedsOf(name, site, signal);
      throw error;
    }
  };

  /** @param sites - sorted @returns the first seed of each; `undefined` for a site that the campaign does not have */
  readonly firstSeeds = async (name: string, sites: readonly string[]): Promise<readonly (string | undefined)[]> => {
    const stored = this.storedOf(name);
    if (stored === undefined) return [];
    const blockAt = (position: number) => this.#blockAt(stored, position, AbortSignal.timeout(READ_BLOCK_MS));
    const seeds = this.#firstSeeds.get(stored.sites) ?? new FirstSeeds(stored.sites, blockAt);
    this.#firstSeeds.set(stored.sites, seeds);
    try {
      return await seeds.of(sites);
    } catch (error) {
      if (error instanceof CampaignError && this.storedOf(name) !== stored) return this.firstSeeds(name, sites);
      throw error;
    }
  };

  /** One page for each block. @param after - only those that were added after this version */
  async *seeds(name: string, after: number, signal: AbortSignal): AsyncGenerator<readonly ListedSeed[]> {
    const stored = this.storedOf(name);
    if (stored === undefined) return;
    for (const hash of stored.definition.seeds.blocks) {
      const lines = seedLines(await this.#parts.store.block(stored.ref, hash, signal));
      const page = lines.flatMap(({ site, url, since }) => (since > after ? { site, url } : []));
      if (page.length > 0) yield page;
    }
  }

  storedOf(name: string): StoredCampaign | undefined {
    const held = this.get(name);
    return held && this.#parts.store.get(held.role === "owner" ? ownRef(name) : refOf(held.participation));
  }

  /** Why an entry has no effect. */
  conflictOf({ key, value }: Entry<Participation>): string | undefined {
    const { settings, peers } = this.#parts;
    if (settings.get("crawls", key) !== undefined) return "a crawl has the same name: rename one of them";
    if (peers.current(value.peer) === peers.nodeId()) return "its owner is this archive";
    const first = settings
      .list("participations")
      .find(({ peer, campaign }) => campaign === value.campaign && peers.current(peer) === peers.current(value.peer));
    return first === value ? undefined : `this archive takes part in it as "${first?.name}" already`;
  }

  /** Call it when the trust in a peer may have changed. */
  readonly refresh = (): void => {
    const all = [...this.#own(), ...this.#joined()].map((next) => {
      const before = this.get(next.name);
      const isSame = before?.sites === next.sites && isDeepStrictEqual(before, next);
      return isSame ? before : next;
    });
    if (all.length === this.#all.length && all.every((one, at) => one === this.#all[at])) return;
    this.#all = all;
    for (const listener of this.#listeners) {
      try {
        listener();
      } catch (error) {
        this.#parts.failed(error);
      }
    }
  };

  #blockAt({ ref, definition }: StoredCampaign, position: number, signal: AbortSignal): Promise<string> {
    return this.#parts.store.block(ref, definition.seeds.blocks[position] ?? "", signal);
  }

  #own(): readonly HeldCampaign[] {
    const { settings, store } = this.#parts;
    return settings.entries("crawls").flatMap((entry) => {
      const { campaign, collection } = entry.value;
      const stored = store.get(ownRef(entry.key));
      if (campaign === undefined || stored === undefined || stored.definition.deleted === true) return [];
      const crawl = { ...entry.value, campaign };
      return { ...this.#common(entry, stored), role: "owner", crawl, collection, approved: EVERYTHING };
    });
  }

  #joined(): readonly HeldCampaign[] {
    const { settings, store } = this.#parts;
    return settings.entries("participations").flatMap((entry) => {
      const { value: participation } = entry;
      const stored = store.get(refOf(participation));
      if (stored === undefined || this.conflictOf(entry) !== undefined) return [];
      const approved = isApprovedInAdvance(participation, stored) ? EVERYTHING : (stored.local.approved ?? 0);
      const ended = this.#endOf(stored);
      const { collection } = participation;
      const role = { role: "participant", participation } as const;
      return { ...this.#common(entry, stored), ...role, collection, approved, ...(ended && { ended }) };
    });
  }

  #common({ key, owner: entryOwner }: Entry<unknown>, { definition, sites }: StoredCampaign) {
    const { current, isBlocked } = this.#parts.peers;
    const ref = { owner: current(definition.owner), campaign: definition.campaign };
    const named = new Set([ref.owner, ...definition.invited.map(({ node_id }) => current(node_id))]);
    return { name: key, entryOwner, ref, definition, sites, members: [...named].filter((id) => !isBlocked(id)) };
  }

  #endOf({ definition, local }: StoredCampaign): HeldCampaign["ended"] {
    const { current, mayBeTrusted } = this.#parts.peers;
    if (local.revokedBy !== undefined) return "uninvited";
    if (definition.deleted === true) return "deleted";
    if (!mayBeTrusted(current(definition.owner))) return "owner-untrusted";
    return isSupported(definition) ? undefined : "unsupported";
  }
}

const supported = new WeakMap<CampaignDefinition, boolean>();

function isSupported(definition: CampaignDefinition): boolean {
  const { terms, critical = [] } = definition;
  const is =
    supported.get(definition) ??
    (critical.length === 0 &&
      !hasUnknownTerms(terms) &&
      (patternsProblem(terms.exclude ?? []) ??
        scheduleProblem({ schedule: terms.schedule, timeZone: terms.time_zone })) === undefined);
  supported.set(definition, is);
  return is;
}
