/** Stores the definitions of campaigns in the journal, with their seed blocks and what this archive has decided. */

import Type, { type Static } from "typebox";
import type { Edit, EditService, NewEdit } from "../../../../archive/edits/edits.ts";
import {
  DocumentParts,
  documentEdit,
  HeldDocuments,
  joinDocument,
  SELF,
  splitDocument,
  wholeFormat,
} from "../../../../federation/documents/document-store.ts";
import { lazyValidator } from "../../../../platform/lazy-validator.ts";
import {
  type CampaignDefinition,
  CampaignNoticeSchema,
  type CampaignRef,
  type SignedDefinition,
  SignedDefinitionSchema,
} from "../../../../protocol/campaign.ts";
import { seedLines } from "../../../../protocol/campaign-seeds.ts";
import { CampaignError } from "../errors.ts";
import { SiteIndex } from "./site-index.ts";

/** Keys: `OWNER/CAMPAIGN`. */
const INDEX = "campaign";
/** Below that key, by hash: seed blocks, and the chunks of the definition, which can exceed a line. */
const PART = "campaign-part";
const PARTS_PER_WRITE = 8;
const PAGE = 100;

const LocalStateSchema = Type.Object({
  /** At a participant: the last approved version, and the terms that it had last before they became wider. */
  approved: Type.Optional(Type.Number()),
  approvedTerms: Type.Optional(SignedDefinitionSchema.properties.definition.properties.terms),
  /** Of a later version that no longer names this archive. */
  revokedBy: Type.Optional(CampaignNoticeSchema),
  /** At the owner: a person has paused it. */
  isPaused: Type.Optional(Type.Boolean()),
  /** Identifies the declared seeds from which the blocks were built. */
  source: Type.Optional(Type.String()),
  /** The `formerGuess` for their file. Releases before 0.3 have stored none. */
  encoding: Type.Optional(Type.String()),
});
export type LocalState = Static<typeof LocalStateSchema>;

const isContent = lazyValidator(Type.Object({ signed: SignedDefinitionSchema, local: LocalStateSchema }));
const FORMAT = { ...wholeFormat<Pick<StoredCampaign, "signed" | "local">>(INDEX, isContent), chunkChars: 30_000 };

export interface StoredCampaign {
  /** The owner is the id in the participation, even if it has moved. */
  readonly ref: CampaignRef;
  readonly signed: SignedDefinition;
  readonly definition: CampaignDefinition;
  readonly local: LocalState;
  readonly sites: SiteIndex;
}

interface Indexed extends StoredCampaign {
  readonly chunks: readonly string[];
  readonly blocks: ReadonlySet<string>;
}

export const ownRef = (campaign: string): CampaignRef => ({ owner: SELF, campaign });
export const isOwn = ({ owner }: CampaignRef): boolean => owner === SELF;
export const keyOf = ({ owner, campaign }: CampaignRef): string => `${owner}/${campaign}`;

/** Callers must not change one campaign concurrently. */
export class DefinitionStore {
  readonly #edits: Pick<EditService, "write" | "get" | "list">;
  readonly #parts: DocumentParts;
  readonly #campaigns = new HeldDocuments<Indexed>();
  readonly #unreadable = new Set<string>();
  /** By campaign: blocks that no stored definition names yet. */
  readonly #staged = new Map<string, Set<string>>();

  constructor(edits: Pick<EditService, "write" | "get" | "list">) {
    this.#edits = edits;
    this.#parts = new DocumentParts(edits, PART);
  }

  async load(signal: AbortSignal): Promise<void> {
    const loaded: [string, Indexed | undefined][] = [];
    for (let after: string | undefined; ;) {
      const page = await this.#edits.list({ kind: INDEX, after, limit: PAGE }, signal);
      for (const index of page) loaded.push([index.key, await this.#read(index, signal)]);
      if (page.length < PAGE) break;
      after = page.at(-1)?.key;
    }
    for (const [key, campaign] of loaded) if (campaign === undefined) this.#unreadable.add(key);
    this.#campaigns.update(loaded);
  }

  /** The same object until it changes. */
  get(ref: CampaignRef): StoredCampaign | undefined {
    return this.#campaigns.all.get(keyOf(ref));
  }

  /** Also true if what was stored cannot be read. */
  wasStored(ref: CampaignRef): boolean {
    return this.#campaigns.all.has(keyOf(ref)) || this.#unreadable.has(keyOf(ref));
  }

  all(): readonly StoredCampaign[] {
    return [...this.#campaigns.all.values()];
  }

  onChange(listener: () => void): void {
    this.#campaigns.onChange(listener);
  }

  /** @throws {CampaignError} `CAMPAIGN_CHANGED` if a later definition has replaced it */
  async block(ref: CampaignRef, hash: string, signal: AbortSignal): Promise<string> {
    const value = await this.#parts.get(keyOf(ref), hash, signal);
    if (typeof value !== "string") throw new CampaignError("CAMPAIGN_CHANGED", { name: ref.campaign });
    return value;
  }

  /** Deletes the blocks that an interrupted attempt stored for another definition. @returns those that are not stored */
  async missingBlocks(ref: CampaignRef, hashes: readonly string[]): Promise<readonly string[]> {
    await this.dropStaged(ref, new Set(hashes));
    const staged = this.#stagedOf(ref);
    return hashes.filter((hash) => !staged.has(hash) && this.#campaigns.all.get(keyOf(ref))?.blocks.has(hash) !== true);
  }

  /** Deletes the blocks that no definition names. */
  async dropStaged(ref: CampaignRef, except: ReadonlySet<string> = new Set()): Promise<void> {
    const staged = this.#staged.get(keyOf(ref)) ?? new Set<string>();
    const unwanted = [...staged].filter((hash) => !except.has(hash));
    for (const hash of unwanted) staged.delete(hash);
    await this.#parts.delete(keyOf(ref), unwanted);
  }

  /** They have no effect until a definition names them. */
  async saveBlocks(ref: CampaignRef, blocks: ReadonlyMap<string, string>): Promise<void> {
    const all = [...blocks];
    for (let at = 0; at < all.length; at += PARTS_PER_WRITE) {
      const some = all.slice(at, at + PARTS_PER_WRITE);
      await this.#parts.save(keyOf(ref), some);
      for (const [hash] of some) this.#stagedOf(ref).add(hash);
    }
  }

  /** @param others - are stored in the same write */
  async save(
    ref: CampaignRef,
    content: Pick<StoredCampaign, "signed" | "local">,
    signal: AbortSignal,
    others: readonly NewEdit[] = [],
  ): Promise<void> {
    const before = this.#campaigns.all.get(keyOf(ref));
    const { index, chunks } = splitDocument(FORMAT, { signed: content.signed, local: content.local });
    const next = await this.#indexed(ref, content, [...chunks.keys()], signal);
    const written = this.#parts.editsOf(keyOf(ref), [...chunks]);
    await this.#edits.write(...written, documentEdit(INDEX, keyOf(ref), index), ...others);
    const old = new Set([...(before?.chunks ?? []), ...(before?.blocks ?? []), ...this.#stagedOf(ref)]);
    this.#staged.delete(keyOf(ref));
    this.#campaigns.update([[keyOf(ref), next]]);
    await this.#parts.delete(
      keyOf(ref),
      [...old].filter((hash) => !chunks.has(hash) && !next.blocks.has(hash)),
    );
  }

  async remove(ref: CampaignRef): Promise<void> {
    await this.#edits.write(documentEdit(INDEX, keyOf(ref), null));
    for (const held of [this.#staged, this.#unreadable]) held.delete(keyOf(ref));
    this.#campaigns.update([[keyOf(ref), undefined]]);
    await this.#parts.deleteAll(keyOf(ref));
  }

  /** What is incomplete, or was written by a later version, is fetched from the other archives again. */
  async #read(index: Edit, signal: AbortSignal): Promise<Indexed | undefined> {
    const [owner = "", campaign = ""] = index.key.split("/");
    const chunks = FORMAT.chunksIn(index.value);
    const texts = await Promise.all(chunks.map((name) => this.#parts.get(index.key, name, signal)));
    const content = joinDocument(FORMAT, index, (name) => texts[chunks.indexOf(name)]);
    try {
      return content && (await this.#indexed({ owner, campaign }, content, chunks, signal));
    } catch (error) {
      if (error instanceof CampaignError) return undefined;
      throw error;
    }
  }

  async #indexed(
    ref: CampaignRef,
    { signed, local }: Pick<StoredCampaign, "signed" | "local">,
    chunks: readonly string[],
    signal: AbortSignal,
  ): Promise<Indexed> {
    const before = this.#campaigns.all.get(keyOf(ref));
    const { definition } = signed;
    const base = { ref, signed, definition, local, chunks };
    if (before?.definition.seeds.blocks.join() === definition.seeds.blocks.join()) return { ...before, ...base };
    const parts: SiteIndex[] = [];
    let count = 0;
    for (const hash of definition.seeds.blocks) {
      const lines = seedLines(await this.block(ref, hash, signal));
      parts.push(SiteIndex.of(lines));
      count += lines.length;
      if (count > definition.seeds.count) break;
      if (parts.length % 16 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    const sites = count === definition.seeds.count ? await SiteIndex.ofBlocks(parts) : undefined;
    if (sites?.size === definition.seeds.sites) return { ...base, blocks: new Set(definition.seeds.blocks), sites };
    throw new CampaignError("CAMPAIGN_UNAVAILABLE", { reason: "its blocks have other numbers of seeds than it says" });
  }

  #stagedOf(ref: CampaignRef): Set<string> {
    const staged = this.#staged.get(keyOf(ref)) ?? new Set();
    this.#staged.set(keyOf(ref), staged);
    return staged;
  }
}
