/** Responds to other archives about the campaigns that this one owns or takes part in. */
import type { PeerCaller } from "../../../../archive/caller.ts";
import { DocumentTags } from "../../../../federation/documents/document-tags.ts";
import type { CampaignRef } from "../../../../protocol/campaign.ts";
import {
  CAMPAIGN_DEFINITIONS,
  type DefinitionQuery,
  type DefinitionResponse,
  type Measured,
  type WireOffers,
} from "../../../../protocol/campaign-messages.ts";
import type { CampaignPeers } from "./campaign-peers.ts";
import { type DefinitionStore, isOwn, type StoredCampaign } from "./definition-store.ts";

interface ServerParts {
  readonly store: DefinitionStore;
  readonly peers: CampaignPeers;
  /** Restores a campaign of this archive if the caller has a version that it does not know. It must not reject. */
  readonly catchUp: (peer: string, name: string, version: number) => Promise<void>;
  readonly measured: (name: string) => Measured | undefined;
}

export class DefinitionServer {
  readonly tags = new DocumentTags((caller) =>
    this.#parts.store.all().flatMap((one) => (this.#admits(one, caller) ? one.signed.sig : [])),
  );
  readonly #parts: ServerParts;

  constructor(parts: ServerParts) {
    this.#parts = parts;
    parts.store.onChange(this.tags.changed);
  }

  readonly offers = (caller: PeerCaller): WireOffers => {
    const { store, measured: measuredOf } = this.#parts;
    const open = store.all().filter((one) => isOwn(one.ref) && one.definition.deleted !== true);
    const offers = open
      .filter((one) => this.#admits(one, caller))
      .slice(-CAMPAIGN_DEFINITIONS.maxOffers)
      .map(({ ref: { campaign } }) => {
        const measured = measuredOf(campaign);
        return { campaign, ...(measured && { measured }) };
      });
    return { offers };
  };

  /** @returns `undefined` if there is no such campaign, or the caller must not know of it */
  readonly definition = async (caller: PeerCaller, query: DefinitionQuery): Promise<DefinitionResponse | undefined> => {
    const { peers, catchUp } = this.#parts;
    if (query.owner === peers.nodeId() && query.after !== undefined && caller.isTrusted)
      await catchUp(caller.nodeId, query.campaign, query.after);
    const stored = this.#find(query);
    if (stored === undefined) return undefined;
    const { definition, signed } = stored;
    if (this.#admits(stored, caller))
      return { ...this.tags.cursorFor(caller, signed.sig), ...(definition.version !== query.after && { signed }) };
    const wasInvited = definition.id === query.id || definition.ancestors.includes(query.after ?? -1);
    return wasInvited ? { state: this.tags.tagsFor(caller).state, notice: signed.notice } : undefined;
  };

  readonly block = async (
    caller: PeerCaller,
    query: CampaignRef & { readonly block: string },
    signal: AbortSignal,
  ): Promise<string | undefined> => {
    const stored = this.#find(query);
    if (stored === undefined || !this.#admits(stored, caller)) return undefined;
    if (!stored.definition.seeds.blocks.includes(query.block)) return undefined;
    return this.#parts.store.block(stored.ref, query.block, signal).catch(() => undefined);
  };

  #find({ owner, campaign }: CampaignRef): StoredCampaign | undefined {
    const { store, peers } = this.#parts;
    const ownerOf = (ref: CampaignRef) => (isOwn(ref) ? peers.nodeId() : peers.current(ref.owner));
    return store.all().find(({ ref }) => ref.campaign === campaign && ownerOf(ref) === peers.current(owner));
  }

  #admits({ ref, definition, local }: StoredCampaign, caller: PeerCaller): boolean {
    const { current } = this.#parts.peers;
    if (!isOwn(ref) && current(ref.owner) === caller.nodeId) return true;
    if (caller.isPlain || local.revokedBy !== undefined || (isOwn(ref) && !caller.isTrusted)) return false;
    return definition.invited.some(({ node_id }) => current(node_id) === caller.nodeId);
  }
}
