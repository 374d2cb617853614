/** Creates and connects the parts that move the files of campaigns, on the primary. */
import type { Component } from "../../../../platform/lifecycle/component.ts";
import { Scheduler } from "../../../../platform/scheduling/scheduler.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import type { Contributions } from "./contributions.ts";
import { earlierPayloads } from "./earlier-payloads.ts";
import { type CollectorParts, FileCollector } from "./file-collector.ts";
import { ParticipantMirrors } from "./participant-mirrors.ts";
import type { ContributionParts } from "./parts.ts";

/** Reports that arrive within this time are read together. */
const PAUSE_MS = 200;
const RETRY_MS = 5_000;

export function createContributions(parts: ContributionParts): Contributions & Component {
  const { services, definitions, reports, mirrors, logger } = parts;
  const listeners = new Set<() => void>();
  const notify = (): void => {
    for (const listener of listeners) listener();
  };
  const wake = (): void => scheduler.runBy(Date.now() + PAUSE_MS);
  const local = new ParticipantMirrors(parts);
  const collectors = new Collectors({ ...parts, local, fetched: notify, wake });
  const scheduler: Scheduler = new Scheduler({
    schedule: {},
    run: () => collectors.collect(),
    onError: (error) => {
      logger.error({ err: error }, "could not look for new files of campaigns; will retry");
      return RETRY_MS;
    },
  });
  const changed = (): void => {
    local.derive();
    if (definitions.all().length > 0 || !collectors.isEmpty) wake();
    notify();
  };
  return {
    name: "files of campaigns",
    start: async () => {
      definitions.onChange(changed);
      mirrors.onChange(changed);
      for (const kind of ["mirrors", "collections"] as const) services.settings.onChange(kind, changed);
      reports.onChange(wake);
      changed();
      scheduler.start();
    },
    stop: async () => {
      await scheduler.stop();
      await collectors.keepOnly(new Set());
    },
    destinationOf: (name) => local.destinationOf(definitions.get(name)),
    getsWithdrawals: (name) => local.getsWithdrawals(definitions.get(name)),
    held: (name, hashes, signal) => heldOf(parts, local, definitions.get(name), hashes, signal),
    lackSite: async (name, hashes, site, signal) => {
      const { collection } = local.destinationOf(definitions.get(name));
      return collection !== undefined && lackSite(parts, { collection, hashes, site }, signal);
    },
    earlierPayloads: (name, site, signal) => payloadsOrNone(parts, local, { name, site }, signal),
    onChange: (listener) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
}

/** A file that the owner has withdrawn, or stored without its erased pages, needs no copy, so its site is done. */
async function heldOf(
  { services: { holdings }, erasingIntake }: ContributionParts,
  local: ParticipantMirrors,
  campaign: HeldCampaign | undefined,
  hashes: readonly string[],
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const collection = campaign && local.collectionOf(campaign);
  if (campaign === undefined || collection === undefined) return new Set();
  const held = await holdings.heldOf(collection, hashes, signal);
  if (campaign.role !== "owner") return held;
  const replaced = await erasingIntake.replacedOf(collection, hashes, signal);
  return new Set([...held, ...replaced, ...(await holdings.withdrawnOf(collection, hashes, signal))]);
}

async function lackSite(
  { services: { holdings, fileSelection } }: ContributionParts,
  {
    collection,
    hashes,
    site,
  }: { readonly collection: string; readonly hashes: readonly string[]; readonly site: string },
  signal: AbortSignal,
): Promise<boolean> {
  for (const hash of hashes) {
    if ((await fileSelection.matching(collection, [hash], { sites: [site] }, signal)).length > 0) return false;
  }
  const held = await holdings.heldOf(collection, hashes, signal);
  return hashes.every((hash) => held.has(hash));
}

async function payloadsOrNone(
  parts: ContributionParts,
  local: ParticipantMirrors,
  { name, site }: { readonly name: string; readonly site: string },
  signal: AbortSignal,
): ReturnType<Contributions["earlierPayloads"]> {
  const campaign = parts.definitions.get(name);
  const { collection, problem } = local.destinationOf(campaign);
  if (campaign === undefined || problem !== undefined) return [];
  // An outdated mirror may lack withdrawals.
  if (campaign.role !== "owner" && parts.mirrors.get(collection)?.isCurrent !== true) return [];
  const mayFetch = campaign.role === "owner" || local.possibleHolders(campaign).includes(parts.nodeId());
  try {
    return await earlierPayloads(parts, { campaign, collection, site, mayFetch }, signal);
  } catch (error) {
    signal.throwIfAborted();
    parts.logger.warn(
      { err: error, campaign: name, site },
      "cannot read the earlier files of a site; storing it again",
    );
    return [];
  }
}

/** One for each campaign that has a destination. */
class Collectors {
  readonly #parts: CollectorParts;
  /** By campaign and collection. */
  readonly #all = new Map<string, FileCollector>();

  constructor(parts: CollectorParts) {
    this.#parts = parts;
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  /** @returns the delay until more is due */
  async collect(): Promise<number | undefined> {
    const { definitions, local, note } = this.#parts;
    const active = definitions.all().flatMap((campaign) => {
      const { collection, problem } = local.destinationOf(campaign);
      const isSuspended = campaign.role === "participant" && campaign.participation.suspend === true;
      if (problem !== undefined || isSuspended || campaign.ended !== undefined) return [];
      return { campaign, collection, key: `${campaign.name} ${campaign.definition.id} ${collection}` };
    });
    await this.keepOnly(new Set(active.map(({ key }) => key)));
    const [delays, problems]: [number[], string[]] = [[], []];
    for (const { campaign, collection, key } of active) {
      const collector = this.#all.get(key) ?? new FileCollector(this.#parts, campaign.name, collection);
      this.#all.set(key, collector);
      const delayMs = await collector.collect(campaign);
      if (delayMs !== undefined) delays.push(Math.max(PAUSE_MS, delayMs));
      if (collector.problem !== undefined) problems.push(`campaign "${campaign.name}": ${collector.problem}`);
    }
    note(problems.join("; ") || undefined);
    return delays.length === 0 ? undefined : Math.min(...delays);
  }

  async keepOnly(keys: ReadonlySet<string>): Promise<void> {
    const others = [...this.#all].filter(([key]) => !keys.has(key));
    for (const [key] of others) this.#all.delete(key);
    await Promise.all(others.map(([, collector]) => collector.stop()));
  }
}
