/** The operations on the campaigns of peers: seeing their offers, and taking part. */
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import type { Entry, Settings } from "../../../archive/settings/settings.ts";
import { editOf } from "../../../archive/settings/user-entries.ts";
import { hasSecrets } from "../../../collect/crawl/fetch/request-headers.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { entryProblem } from "../../../contract/settings/accept-entries.ts";
import { RESERVED_COLLECTION_NAMES } from "../../../contract/settings/collections.ts";
import { type Participation, ParticipationSchema } from "../../../contract/settings/participations.ts";
import { freeName as freeCollectionName } from "../../../federation/mirrors/follow/binding.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import type { CampaignRef, SignedDefinition } from "../../../protocol/campaign.ts";
import { seedLines } from "../../../protocol/campaign-seeds.ts";
import type { Acceptance, CampaignOffer, CampaignOffers, Campaigns, ListedSeed } from "./campaign-service.ts";
import { digestOf } from "./definitions/approval.ts";
import type { CampaignPeers } from "./definitions/campaign-peers.ts";
import type { DefinitionCalls } from "./definitions/definition-calls.ts";
import { type Follower, refOf } from "./definitions/follower.ts";
import { estimateSize } from "./definitions/size-estimate.ts";
import { CampaignError, invalid } from "./errors.ts";
import { requireUserEntry } from "./owner-operations.ts";

interface ParticipantParts {
  readonly settings: Settings;
  readonly follower: Follower;
  readonly calls: DefinitionCalls;
  readonly peers: CampaignPeers;
  readonly changes: Pick<AuditLogService, "record">;
}

const OFFERS_MS = 10_000;
const MAX_PARTICIPATIONS = 256;

export class ParticipantOperations {
  readonly #parts: ParticipantParts;

  constructor(parts: ParticipantParts) {
    this.#parts = parts;
  }

  readonly offers = async (signal: AbortSignal, peer?: string): Promise<CampaignOffers> => {
    const { peers } = this.#parts;
    const asked = peer === undefined ? peers.possibleOwners() : [this.#trusted(peer)];
    const limited = anySignal([signal, AbortSignal.timeout(OFFERS_MS)]);
    const found = await Promise.all(asked.map((one) => this.#offersOf(one, limited).catch(() => undefined)));
    return { offers: found.flatMap((one) => one ?? []), unanswered: asked.filter((_, at) => found[at] === undefined) };
  };

  readonly offeredSeeds: Campaigns["offeredSeeds"] = (ref, signal) => this.#offeredSeeds(ref, signal);

  readonly accept = async (acceptance: Acceptance, author: string, signal: AbortSignal): Promise<string> => {
    const { follower, changes, peers } = this.#parts;
    const ref = { owner: this.#trusted(acceptance.peer), campaign: acceptance.campaign };
    const signed = await this.#offered(ref, signal);
    if ((acceptance.digest ?? digestOf(signed.definition)) !== digestOf(signed.definition))
      throw new CampaignError("CAMPAIGN_CHANGED", { name: ref.campaign });
    let entry = this.#entryFor(acceptance, ref, signed.definition.terms.collection);
    // Names may be taken while the seeds are fetched.
    const edit = () => {
      entry = this.#entryFor(acceptance, ref, signed.definition.terms.collection);
      return editOf("participations", entry.name, entry, author);
    };
    await follower.accept(ref, signed, edit, signal).catch(rethrowAsUnavailable);
    const subject = `${entry.name} of ${peers.nameOf(ref.owner)}: ${signed.definition.seeds.count} seeds`;
    await changes.record(author, { action: "join-campaign", subject });
    return entry.name;
  };

  readonly approve: Campaigns["approve"] = async (name, digest, author) => {
    await this.#parts.follower.approve(refOf(this.#entry(name).value), digest);
    await this.#parts.changes.record(author, { action: "approve-campaign", subject: name });
  };

  readonly setTerms: Campaigns["setTerms"] = async (name, terms, author) => {
    const entry = this.#entry(name);
    requireUserEntry(entry);
    const { peer, campaign, collection } = entry.value;
    await this.#parts.settings.save("participations", checked({ ...terms, name, peer, campaign, collection }), author);
    await this.#parts.changes.record(author, { action: "change-campaign", subject: `${name}: own limits` });
  };

  readonly checkLeaving: Campaigns["checkLeaving"] = (name) => {
    const entry = this.#entry(name);
    requireUserEntry(entry);
    return this.#parts.peers.current(entry.value.peer);
  };

  readonly leave: Campaigns["leave"] = async (name, author) => {
    this.checkLeaving(name);
    await this.#parts.settings.remove("participations", name, author);
    await this.#parts.changes.record(author, { action: "leave-campaign", subject: name });
  };

  async #offersOf(owner: string, signal: AbortSignal): Promise<readonly CampaignOffer[]> {
    const { calls } = this.#parts;
    const offers: CampaignOffer[] = [];
    for (const { campaign, measured } of (await calls.offers(owner, signal)) ?? []) {
      const definition = (await calls.definition(owner, { owner, campaign }, signal))?.signed?.definition;
      if (definition === undefined || definition.deleted === true) continue;
      const { terms, seeds, browser, browser_sites, invited } = definition;
      const local = this.#joined({ owner, campaign })?.name;
      offers.push({
        ...{ owner, campaign, terms, seeds: seeds.count, sites: seeds.sites, digest: digestOf(definition) },
        browserSites: browser ? seeds.sites : browser_sites.length,
        invited: invited.map(({ node_id }) => node_id),
        estimate: estimateSize(definition, measured),
        ...(local !== undefined && { local }),
      });
    }
    return offers;
  }

  async *#offeredSeeds({ owner, campaign }: CampaignRef, signal: AbortSignal): AsyncGenerator<readonly ListedSeed[]> {
    const ref = { owner: this.#trusted(owner), campaign };
    for (const hash of (await this.#offered(ref, signal)).definition.seeds.blocks) {
      const block = await this.#parts.calls.block(ref.owner, ref, hash, signal).catch(rethrowAsUnavailable);
      yield seedLines(block).map(({ site, url }) => ({ site, url }));
    }
  }

  async #offered(ref: CampaignRef, signal: AbortSignal): Promise<SignedDefinition> {
    const found = entryProblem("participations", {
      name: "a",
      collection: "a",
      peer: ref.owner,
      campaign: ref.campaign,
    });
    const response = found
      ? undefined
      : await this.#parts.calls.definition(ref.owner, ref, signal).catch(rethrowAsUnavailable);
    if (response?.signed !== undefined && response.signed.definition.deleted !== true) return response.signed;
    throw new CampaignError("CAMPAIGN_NOT_OFFERED", { name: ref.campaign });
  }

  #entryFor(acceptance: Acceptance, ref: CampaignRef, ownersCollection: string): Participation {
    const { settings, peers } = this.#parts;
    const isNameUsed = (name: string) =>
      (settings.get("crawls", name) ?? settings.get("participations", name)) !== undefined;
    const { name = freeName(ref.campaign, isNameUsed) } = acceptance;
    const existing = this.#joined(ref)?.name ?? (isNameUsed(name) ? name : undefined);
    if (existing !== undefined) throw new CampaignError("CAMPAIGN_EXISTS", { name: existing });
    if (settings.list("participations").length >= MAX_PARTICIPATIONS)
      throw invalid(`the archive takes part in ${MAX_PARTICIPATIONS} campaigns: leave one`);
    const mirror = settings
      .list("mirrors")
      .find(({ peer, collection }) => peers.current(peer) === ref.owner && collection === ownersCollection);
    const isCollectionUsed = (one: string) =>
      one !== mirror?.name &&
      ((settings.get("collections", one) ?? settings.get("mirrors", one)) !== undefined ||
        settings.list("participations").some(({ collection }) => collection === one) ||
        [...settings.reserved("collections"), ...RESERVED_COLLECTION_NAMES].includes(one));
    const { collection = mirror?.name ?? freeCollectionName(ownersCollection, isCollectionUsed) } = acceptance;
    if (isCollectionUsed(collection))
      throw invalid(`the name "${collection}" is in use: choose another for the collection`);
    return checked({ ...acceptance, name, peer: ref.owner, collection });
  }

  #joined({ owner, campaign }: CampaignRef): Participation | undefined {
    const { settings, peers } = this.#parts;
    return settings
      .list("participations")
      .find((one) => one.campaign === campaign && peers.current(one.peer) === owner);
  }

  #entry(name: string): Entry<Participation> {
    const { settings } = this.#parts;
    const entry = settings.get("participations", name);
    if (entry !== undefined) return entry;
    if (settings.get("crawls", name)?.value.campaign === undefined)
      throw new CampaignError("CAMPAIGN_UNKNOWN", { name });
    throw new CampaignError("CAMPAIGN_REFUSED", { reason: `this archive is the owner of "${name}"` });
  }

  #trusted(peer: string): string {
    const { current, isTrusted, nameOf } = this.#parts.peers;
    if (isTrusted(current(peer))) return current(peer);
    throw invalid(`${nameOf(peer)} is not a trusted peer: add it first`);
  }
}

/** Keeps only the members of the schema. */
function checked(given: Participation): Participation {
  const known = Object.entries(given).filter(
    ([name, value]: [string, unknown]) => value !== undefined && Object.hasOwn(ParticipationSchema.properties, name),
  );
  const entry = Object.fromEntries(known) as Participation;
  const found = entryProblem("participations", entry);
  if (found !== undefined) throw invalid(`${found.path.slice(1)}: ${found.problem}`);
  if (hasSecrets({ headers: entry.headers ?? {} }))
    throw invalid("headers that may be secret belong in the configuration file");
  return entry;
}

function freeName(wanted: string, isUsed: (name: string) => boolean): string {
  let name = wanted;
  for (let number = 2; isUsed(name); number += 1) name = `${wanted.slice(0, 58)}-${number}`;
  return name;
}

function rethrowAsUnavailable(error: unknown): never {
  const isOfPeer = error instanceof PeerError || (error instanceof Error && error.name === "TimeoutError");
  throw isOfPeer ? new CampaignError("CAMPAIGN_UNAVAILABLE", { reason: messageOf(error) }, { cause: error }) : error;
}
