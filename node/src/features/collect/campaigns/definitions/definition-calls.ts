/** The requests for offers, definitions and seeds. Every response is checked before it is used. */
import { CAMPAIGN_LIMITS } from "../../../../contract/settings/campaign.ts";
import { documentCalls, type GetDocument, routeOf } from "../../../../federation/documents/document-calls.ts";
import type { PeerCalls } from "../../../../federation/peers/peer-calls.ts";
import {
  type CampaignDefinition,
  type CampaignRef,
  campaignNoticeFlaw,
  DEFINITION_LIMITS,
  definitionFlaw,
} from "../../../../protocol/campaign.ts";
import {
  CAMPAIGN_DEFINITIONS,
  CampaignOffersSchema,
  type DefinitionQuery,
  type DefinitionResponse,
  DefinitionResponseSchema,
  SeedsResponseSchema,
  type WireOffers,
} from "../../../../protocol/campaign-messages.ts";
import { isValidBlock, seedBlockHash } from "../../../../protocol/campaign-seeds.ts";
import { CampaignError } from "../errors.ts";
import type { DefinitionStore } from "./definition-store.ts";

const RESPONSE_BYTES = 2 * DEFINITION_LIMITS.bytes;
const OFFERS = routeOf(CAMPAIGN_DEFINITIONS.offersPath, CampaignOffersSchema, RESPONSE_BYTES);
const DEFINITION = routeOf(CAMPAIGN_DEFINITIONS.definitionPath, DefinitionResponseSchema, RESPONSE_BYTES);
const SEEDS = routeOf(CAMPAIGN_DEFINITIONS.seedsPath, SeedsResponseSchema, RESPONSE_BYTES);
const BLOCKS_AT_ONCE = 4;

const unavailable = (reason: string) => new CampaignError("CAMPAIGN_UNAVAILABLE", { reason });

/** All methods throw `PeerError` or `CampaignError`. */
export class DefinitionCalls {
  readonly #get: GetDocument;
  readonly #current: (nodeId: string) => string;

  /** @param current - the present id of a node that may have moved to another identity */
  constructor(calls: Pick<PeerCalls, "json">, current: (nodeId: string) => string) {
    this.#get = documentCalls(calls, unavailable);
    this.#current = current;
  }

  /** @returns `undefined` if the peer does not support campaigns */
  async offers(peer: string, signal: AbortSignal): Promise<WireOffers["offers"] | undefined> {
    return (await this.#get(peer, OFFERS, {}, signal))?.offers;
  }

  /** @returns `undefined` if the peer does not offer it */
  async definition(peer: string, query: DefinitionQuery, signal: AbortSignal): Promise<DefinitionResponse | undefined> {
    const response = await this.#get(peer, DEFINITION, query, signal);
    const { signed, notice } = response ?? {};
    const flaw = (signed && definitionFlaw(signed, Date.now())) ?? (notice && campaignNoticeFlaw(notice, Date.now()));
    if (flaw !== undefined) throw unavailable(`the definition is invalid, because ${flaw}`);
    const isOther = (one: CampaignRef | undefined) =>
      one !== undefined && (one.campaign !== query.campaign || this.#current(one.owner) !== query.owner);
    if (isOther(signed?.definition) || isOther(notice?.notice)) throw unavailable("the peer sent another campaign");
    return response;
  }

  async block(peer: string, { owner, campaign }: CampaignRef, hash: string, signal: AbortSignal): Promise<string> {
    const query = { owner: this.#current(owner), campaign, block: hash };
    const { block } = (await this.#get(peer, SEEDS, query, signal)) ?? {};
    if (block === undefined) throw new CampaignError("CAMPAIGN_CHANGED", { name: campaign });
    if (seedBlockHash(block) !== hash || !isValidBlock(block)) throw unavailable("a block of its seeds is invalid");
    return block;
  }

  /** Stores the blocks of a definition that are not stored under `ref` yet. */
  async fetchBlocks(
    peer: string,
    definition: CampaignDefinition,
    { store, ref }: { readonly store: DefinitionStore; readonly ref: CampaignRef },
    signal: AbortSignal,
  ): Promise<void> {
    const missing = await store.missingBlocks(ref, definition.seeds.blocks);
    let bytes = 0;
    for (let at = 0; at < missing.length; at += BLOCKS_AT_ONCE) {
      const fetched = async (hash: string) => [hash, await this.block(peer, definition, hash, signal)] as const;
      const blocks = await Promise.all(missing.slice(at, at + BLOCKS_AT_ONCE).map(fetched));
      for (const [, block] of blocks) bytes += block.length;
      if (bytes > CAMPAIGN_LIMITS.seedBytes) throw unavailable("its seeds are too large");
      await store.saveBlocks(ref, new Map(blocks));
    }
  }
}
