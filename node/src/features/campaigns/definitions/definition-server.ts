/** Responds to other archives about the campaigns that this one owns or takes part in. */
import { hash, randomBytes } from "node:crypto";
import type { PeerCaller } from "../../../archive/caller.ts";
import { StateWaiters } from "../../../federation/mirrors/records/state-waiters.ts";
import type { CampaignRef } from "../../../protocol/campaign.ts";
import {
  CAMPAIGN_DEFINITIONS,
  type DefinitionQuery,
  type DefinitionResponse,
  type Measured,
  type WireOffers,
} from "../../../protocol/campaign-messages.ts";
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
  readonly #parts: ServerParts;
  /** After a restart every participant asks again, and thereby shows which version it has. */
  readonly #salt = randomBytes(16).toString("hex");
  readonly #waiting = new StateWaiters();

  constructor(parts: ServerParts) {
    this.#parts = parts;
    parts.store.onChange(this.#waiting.wake);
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
    const state = this.#stateFor(caller);
    if (this.#admits(stored, caller)) return { state, ...(definition.version !== query.after && { signed }) };
    const wasInvited = definition.id === query.id || definition.ancestors.includes(query.after ?? -1);
    return wasInvited ? { state, notice: signed.notice } : undefined;
  };

  /** Resolves when the state for this caller is another one, or when the signal aborts. */
  readonly nextState = (caller: PeerCaller, state: string, signal: AbortSignal): Promise<string> =>
    this.#waiting.next(() => this.#stateFor(caller), state, signal);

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

  #stateFor(caller: PeerCaller): string {
    const named = this.#parts.store.all().filter((one) => this.#admits(one, caller));
    return hash("sha256", `${this.#salt} ${named.map(({ signed }) => signed.sig).join(" ")}`, "base64url");
  }

  #find({ owner, campaign }: CampaignRef): StoredCampaign | undefined {
    const { store, peers } = this.#parts;
    const ownerOf = (ref: CampaignRef) => (isOwn(ref) ? peers.nodeId() : peers.current(ref.owner));
    return store.all().find(({ ref }) => ref.campaign === campaign && ownerOf(ref) === peers.current(owner));
  }

  #admits({ ref, definition, local }: StoredCampaign, caller: PeerCaller): boolean {
    const { current } = this.#parts.peers;
    if (!isOwn(ref) && current(ref.owner) === caller.nodeId) return true;
    if (local.revokedBy !== undefined || (isOwn(ref) && !caller.isTrusted)) return false;
    return definition.invited.some(({ node_id }) => current(node_id) === caller.nodeId);
  }
}
