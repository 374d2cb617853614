/** Gives each participation a mirror of the owner's collection: the one that exists, or else a derived one. */
import { isMirror, type MirrorState } from "../../../../archive/collections/mirror-states.ts";
import type { MirrorSetting } from "../../../../contract/settings/mirrors.ts";
import { follows, freeName, keptRules } from "../../../../federation/mirrors/follow/binding.ts";
import {
  admittedBy,
  type CollectionRecord,
  needsCustody,
  recordRules,
} from "../../../../protocol/collection-record.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import type { Destination } from "./contributions.ts";
import type { ContributionParts } from "./parts.ts";

type Parts = Pick<
  ContributionParts,
  "services" | "definitions" | "mirrors" | "records" | "hasStore" | "nodeId" | "presentId" | "peerName"
>;
type Followed = Pick<MirrorSetting, "peer" | "collection">;

export class ParticipantMirrors {
  readonly #parts: Parts;
  /** The names of the mirrors, by the names of the participations. */
  #names: ReadonlyMap<string, string> = new Map();
  /** Why a participation has no mirror, by its name. */
  #refusals: ReadonlyMap<string, string> = new Map();
  #declared = "[]";

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Call it when campaigns, mirrors or collections have changed. */
  derive(): void {
    const { services, definitions, presentId } = this.#parts;
    const { settings, mirrorStates } = services;
    const entered = settings.entries("mirrors").flatMap(({ value, owner }) => (owner === "peer" ? [] : value));
    const derived = new Map<string, MirrorSetting>();
    const [names, refusals] = [new Map<string, string>(), new Map<string, string>()];
    for (const campaign of definitions.all().filter((one) => one.role === "participant")) {
      const followed = { peer: campaign.participation.peer, collection: campaign.definition.terms.collection };
      // The owner may have named another collection, which is not copied without approval.
      if (campaign.approved < campaign.definition.terms_since && this.#storedName(followed) === undefined) continue;
      const name = this.#nameOf(followed, campaign.participation.collection, [...entered, ...derived.values()]);
      const refusal = refusalOf(campaign, name);
      if (refusal !== undefined) {
        refusals.set(campaign.name, refusal);
        continue;
      }
      names.set(campaign.name, name);
      if (entered.some((one) => one.name === name && follows(followed, refOf(one), presentId))) continue;
      const keepAll = [campaign.participation, derived.get(name)?.participation].some((one) => one?.keepAll === true);
      const participation = { name: campaign.name, keepAll };
      derived.set(name, { name, ...followed, ...keptRules(mirrorStates.all.get(name)), participation });
    }
    this.#names = names;
    this.#refusals = refusals;
    const mirrors = [...derived.values()];
    const declared = JSON.stringify(mirrors);
    if (declared === this.#declared) return;
    // Set first, because the declaration calls this method again.
    this.#declared = declared;
    settings.declare("peer", { mirrors });
  }

  /** The local collection, whether or not it is ready. */
  collectionOf(campaign: HeldCampaign): string | undefined {
    return campaign.role === "owner" ? campaign.collection : this.#names.get(campaign.name);
  }

  destinationOf(campaign: HeldCampaign | undefined): Destination {
    const collection = campaign && this.collectionOf(campaign);
    if (campaign === undefined) return { collection, problem: "the definition of the campaign has not arrived" };
    if (collection === undefined) {
      const problem = this.#refusals.get(campaign.name) ?? "the collection of the campaign is not approved";
      return { collection, problem };
    }
    const problem = campaign.role === "owner" ? this.#ownProblem(collection) : this.#problem(campaign, collection);
    return problem === undefined ? { collection } : { collection, problem };
  }

  /** The participants that may hold the files of others. Of a restricted collection, these are the custodians. */
  possibleHolders(campaign: HeldCampaign): readonly string[] {
    const { presentId } = this.#parts;
    const record = this.#recordOf(campaign);
    if (record === undefined) return [];
    const admitted = (needsCustody(recordRules(record)) ? record.custodians : admittedBy(record))?.map(presentId);
    return campaign.members.filter((id) => id !== campaign.ref.owner && (admitted?.includes(id) ?? true));
  }

  /** A participant that may not hold the collection gets only an excerpt of its record, without the withdrawn addresses. */
  getsWithdrawals(campaign: HeldCampaign | undefined): boolean {
    const record = campaign?.role === "participant" ? this.#recordOf(campaign) : undefined;
    return record !== undefined && record.excerpt !== true;
  }

  #recordOf(campaign: HeldCampaign): CollectionRecord | undefined {
    const { services, records } = this.#parts;
    const state = services.mirrorStates.all.get(this.collectionOf(campaign) ?? "");
    return state && records.get(state)?.record;
  }

  #ownProblem(collection: string): string | undefined {
    const entry = this.#parts.services.settings.get("collections", collection)?.value;
    return entry !== undefined && entry.mirror === undefined ? undefined : `there is no collection "${collection}"`;
  }

  #problem({ ref }: HeldCampaign, collection: string): string | undefined {
    const { services, mirrors, hasStore, peerName } = this.#parts;
    if (!hasStore) return "this archive needs the capability store to hand over its files";
    const origin = services.settings.get("collections", collection)?.value.mirror;
    const owner = peerName(ref.owner);
    if (mirrors.get(collection)?.version === undefined) return `waiting for the rules of the collection from ${owner}`;
    return origin?.contributors === undefined ? `${owner} does not accept files of this archive` : undefined;
  }

  /** An archive has one mirror of a collection, and it keeps its name. */
  #nameOf(followed: Followed, wanted: string, entries: readonly MirrorSetting[]): string {
    const { services, presentId } = this.#parts;
    const { settings, mirrorStates } = services;
    const entered = entries.find((one) => follows(followed, refOf(one), presentId));
    const isTaken = (name: string) =>
      settings.get("collections", name) !== undefined ||
      services.collectionList.isReserved(name) ||
      mirrorStates.all.has(name) ||
      entries.some((one) => one.name === name);
    return this.#storedName(followed) ?? entered?.name ?? (isTaken(wanted) ? freeName(wanted, isTaken) : wanted);
  }

  #storedName(followed: Followed): string | undefined {
    const { services, presentId } = this.#parts;
    const isSame = (state: MirrorState) => isMirror(state) && follows(followed, state, presentId);
    return [...services.mirrorStates.all].find(([, state]) => isSame(state))?.[0];
  }
}

/** The operator has checked only the collection that the Crawl names, whose author may have no right to any other. */
function refusalOf(campaign: HeldCampaign & { readonly role: "participant" }, mirror: string): string | undefined {
  const { collection } = campaign.participation;
  if (campaign.entryOwner !== "operator" || mirror === collection) return undefined;
  const cause = `"${collection}" is another collection, or the owner's collection has a mirror under another name`;
  return `${cause}: name "${mirror}" in the Crawl, and list it in spec.allowInCrawls.collections`;
}

const refOf = ({ peer, collection }: Followed) => ({ owner: peer, collection });
