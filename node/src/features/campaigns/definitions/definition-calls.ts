/** The requests for offers, definitions and seeds. Every response is checked before it is used. */
import type { Static, TSchema } from "typebox";
import Value from "typebox/value";
import { CAMPAIGN_LIMITS } from "../../../contract/settings/campaign.ts";
import { pathOf, type Query } from "../../../federation/mirrors/records/record-calls.ts";
import type { PeerCalls } from "../../../federation/peers/peer-calls.ts";
import {
  type CampaignDefinition,
  type CampaignRef,
  campaignNoticeFlaw,
  DEFINITION_LIMITS,
  definitionFlaw,
} from "../../../protocol/campaign.ts";
import {
  CAMPAIGN_DEFINITIONS,
  CampaignOffersSchema,
  type DefinitionQuery,
  type DefinitionResponse,
  DefinitionResponseSchema,
  SeedsResponseSchema,
  type WireOffers,
} from "../../../protocol/campaign-messages.ts";
import { isValidBlock, seedBlockHash } from "../../../protocol/campaign-seeds.ts";
import { StateSchema } from "../../../protocol/collection-messages.ts";
import { CampaignError } from "../errors.ts";
import type { DefinitionStore } from "./definition-store.ts";

const CALL_MS = 45_000;
const BLOCKS_AT_ONCE = 4;

const unavailable = (reason: string) => new CampaignError("CAMPAIGN_UNAVAILABLE", { reason });

/** All methods throw `PeerError` or `CampaignError`. */
export class DefinitionCalls {
  readonly #calls: Pick<PeerCalls, "json">;
  readonly #current: (nodeId: string) => string;

  /** @param current - the present id of a node that may have moved to another identity */
  constructor(calls: Pick<PeerCalls, "json">, current: (nodeId: string) => string) {
    this.#calls = calls;
    this.#current = current;
  }

  /** @returns `undefined` if the peer does not support campaigns */
  async offers(peer: string, signal: AbortSignal): Promise<WireOffers["offers"] | undefined> {
    return (await this.#get(peer, CAMPAIGN_DEFINITIONS.offersPath, {}, CampaignOffersSchema, signal))?.offers;
  }

  /** @returns `undefined` if the peer does not offer it */
  async definition(peer: string, query: DefinitionQuery, signal: AbortSignal): Promise<DefinitionResponse | undefined> {
    const response = await this.#get(
      peer,
      CAMPAIGN_DEFINITIONS.definitionPath,
      query,
      DefinitionResponseSchema,
      signal,
    );
    const { signed, notice } = response ?? {};
    const flaw = (signed && definitionFlaw(signed, Date.now())) ?? (notice && campaignNoticeFlaw(notice, Date.now()));
    if (flaw !== undefined) throw unavailable(`the definition is invalid, because ${flaw}`);
    const isOther = (one: CampaignRef | undefined) =>
      one !== undefined && (one.campaign !== query.campaign || this.#current(one.owner) !== query.owner);
    if (isOther(signed?.definition) || isOther(notice?.notice)) throw unavailable("the peer sent another campaign");
    return response;
  }

  /** Waits until the peer's state differs from this one, or for some seconds. @returns its state */
  async nextState(peer: string, state: string, signal: AbortSignal): Promise<string | undefined> {
    return (await this.#get(peer, CAMPAIGN_DEFINITIONS.waitPath, { state }, StateSchema, signal))?.state;
  }

  async block(peer: string, { owner, campaign }: CampaignRef, hash: string, signal: AbortSignal): Promise<string> {
    const query = { owner: this.#current(owner), campaign, block: hash };
    const { block } = (await this.#get(peer, CAMPAIGN_DEFINITIONS.seedsPath, query, SeedsResponseSchema, signal)) ?? {};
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

  async #get<S extends TSchema>(
    peer: string,
    path: string,
    query: Query,
    schema: S,
    signal: AbortSignal,
  ): Promise<Static<S> | undefined> {
    const limits = {
      maxBytes: 2 * DEFINITION_LIMITS.bytes,
      signal: AbortSignal.any([signal, AbortSignal.timeout(CALL_MS)]),
    };
    const { status, body } = await this.#calls.json(peer, { method: "GET", path: pathOf(path, query) }, limits);
    if (status === 404 || status === 501) return undefined;
    if (status !== 200) throw unavailable(`the peer responded with status ${status}`);
    if (!Value.Check(schema, body)) throw unavailable("the response does not have the right shape");
    return body;
  }
}
