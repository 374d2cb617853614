/** Connects the parts that define, publish and follow campaigns. */
import type { EditService } from "../../../archive/edits/edits.ts";
import type { Settings } from "../../../archive/settings/settings.ts";
import type { PeerCalls } from "../../../federation/peers/peer-calls.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Measured } from "../../../protocol/campaign-messages.ts";
import type { Campaigns, ListedCampaign } from "./campaign-service.ts";
import { isApprovedInAdvance, pendingChanges } from "./definitions/approval.ts";
import { DefinitionCalls } from "./definitions/definition-calls.ts";
import { DefinitionServer } from "./definitions/definition-server.ts";
import { DefinitionStore } from "./definitions/definition-store.ts";
import { Follower, type FollowerParts } from "./definitions/follower.ts";
import { followGuests } from "./definitions/guests.ts";
import { HeldCampaigns } from "./definitions/held-campaigns.ts";
import { Publisher, type PublisherParts } from "./definitions/publisher.ts";
import { CampaignError } from "./errors.ts";
import { ownerOperations } from "./owner-operations.ts";
import { ParticipantOperations } from "./participant-operations.ts";

export interface CampaignsParts
  extends Pick<PublisherParts, "keys" | "fence" | "peers" | "hasAllEntries" | "changes" | "report">,
    Pick<FollowerParts, "ownIds" | "watches" | "failed"> {
  readonly settings: Settings;
  readonly edits: Pick<EditService, "write" | "get" | "list">;
  readonly links: Pick<PeerCalls, "json">;
  readonly admitGuests: Parameters<typeof followGuests>[2];
  /** The finished sites of a campaign, for the estimate in its offer. */
  readonly measured: (name: string) => Measured | undefined;
}

export interface ConnectedCampaigns {
  readonly service: Campaigns;
  readonly definitions: HeldCampaigns;
  readonly server: DefinitionServer;
  /** Also those whose entries have no effect now. */
  readonly store: Pick<DefinitionStore, "get" | "wasStored">;
  /** Call it when the trust in a peer, its name or its address may have changed. */
  readonly peersChanged: () => void;
  /** Loads the definitions. It starts before requests are served. */
  readonly stored: Component;
  /** Publishes and follows them. */
  readonly component: Component;
}

export function connectCampaigns(given: CampaignsParts): ConnectedCampaigns {
  const store = new DefinitionStore(given.edits);
  const parts = { ...given, store, calls: new DefinitionCalls(given.links, given.peers.current) };
  const held = new HeldCampaigns(parts);
  const publisher = new Publisher(parts);
  const follower = new Follower(parts);
  const server = new DefinitionServer({
    ...parts,
    catchUp: (...call) => publisher.catchUp(...call).catch(given.failed),
  });
  const { offers, offeredSeeds, accept, approve, setTerms, leave, checkLeaving } = new ParticipantOperations({
    ...parts,
    follower,
  });
  const list = () => [...ownCampaigns(given, held, publisher), ...joinedCampaigns(given, held, follower)];
  const get = (name: string) => list().find((one) => one.name === name);
  const seeds: Campaigns["seeds"] = (name, signal, only) => {
    if (get(name) === undefined) throw new CampaignError("CAMPAIGN_UNKNOWN", { name });
    return held.seeds(name, only === "pending" ? (held.get(name)?.approved ?? 0) : -1, signal);
  };
  const ofOwner = ownerOperations({ ...parts, publisher });
  let endGuests: (() => void) | undefined;
  return {
    service: { list, get, seeds, ...ofOwner, offers, offeredSeeds, accept, approve, setTerms, leave, checkLeaving },
    definitions: held,
    server,
    store,
    peersChanged: () => {
      if (store.all().length === 0) return;
      held.refresh();
      publisher.wake();
    },
    stored: {
      name: "stored campaigns",
      start: async (signal) => {
        await store.load(signal);
        endGuests = followGuests(held, given.peers.current, given.admitGuests);
      },
      stop: async () => endGuests?.(),
    },
    component: {
      name: "campaign definitions",
      start: async () => {
        publisher.start();
        follower.start();
      },
      stop: async () => void (await Promise.all([publisher.stop(), follower.stop()])),
    },
  };
}

function ownCampaigns({ settings, peers }: CampaignsParts, all: HeldCampaigns, publisher: Publisher): ListedCampaign[] {
  const entries = settings.entries("crawls").filter(({ value }) => value.campaign !== undefined);
  return entries.map((entry) => {
    const { key: name, owner: entryOwner, value } = entry;
    const [held, problem] = [all.get(name), publisher.problemOf(name)];
    return {
      ...{ name, role: "owner", entryOwner, collection: value.collection, isCurrent: publisher.isCurrent(entry) },
      ref: { owner: peers.nodeId(), campaign: name },
      ...(held && { held }),
      ...(problem !== undefined && { problem }),
    };
  });
}

function joinedCampaigns(
  { settings, peers }: CampaignsParts,
  all: HeldCampaigns,
  follower: Follower,
): ListedCampaign[] {
  return settings.entries("participations").map((entry) => {
    const { key: name, owner: entryOwner, value: participation } = entry;
    const ref = { owner: peers.current(participation.peer), campaign: participation.campaign };
    const { collection } = participation;
    const listed = { name, role: "participant", entryOwner, ref, collection, participation } as const;
    const conflict =
      all.conflictOf(entry) ?? (peers.isTrusted(ref.owner) ? undefined : "its owner is not a trusted peer");
    const [held, stored] = [all.get(name), all.storedOf(name)];
    if (held?.role !== "participant" || stored === undefined)
      return { ...listed, isCurrent: false, problem: conflict ?? follower.problemOf(name) };
    const pending = isApprovedInAdvance(participation, stored) || held.ended ? undefined : pendingChanges(stored);
    return { ...listed, held, isCurrent: true, ...(pending && { pending }) };
  });
}
