/**
 * Signs a new definition whenever one of this archive's campaigns changes. After a restore it first takes over the later
 * definition of a participant.
 */

import { hash, randomBytes } from "node:crypto";
import { readFile, stat } from "node:fs/promises";
import { isDeepStrictEqual } from "node:util";
import type { AuditLogService } from "../../../../archive/edits/audit-log.ts";
import type { NewEdit } from "../../../../archive/edits/edits.ts";
import type { Entry, SettingsView } from "../../../../archive/settings/settings.ts";
import { editOf } from "../../../../archive/settings/user-entries.ts";
import { messageOf } from "../../../../contract/coded-error.ts";
import { canonicalSize } from "../../../../contract/cryptography/canonical-json.ts";
import { literalId } from "../../../../contract/identity/present-id.ts";
import { EncodingError } from "../../../../contract/input/saved-text.ts";
import { CAMPAIGN_LIMITS, invitedBy } from "../../../../contract/settings/campaign.ts";
import type { CrawlConfig } from "../../../../contract/settings/crawls.ts";
import type { NodeIdentity } from "../../../../federation/identity/node-identity.ts";
import { EXACT, exactStats } from "../../../../platform/files/exact-stats.ts";
import { anySignal } from "../../../../platform/lifecycle/any-signal.ts";
import type { WriteFence } from "../../../../platform/lifecycle/write-fence.ts";
import { Semaphore } from "../../../../platform/limits/semaphore.ts";
import { Scheduler } from "../../../../platform/scheduling/scheduler.ts";
import { formerGuess, inUnicode, unpacked } from "../../../../platform/url-lists/list-encoding.ts";
import {
  type CampaignDefinition,
  DEFINITION_LIMITS,
  descendsFrom,
  type InvitedArchive,
  type SignedDefinition,
  signDefinition,
} from "../../../../protocol/campaign.ts";
import { seedLines } from "../../../../protocol/campaign-seeds.ts";
import { ASFP_LIMITS } from "../../../../protocol/limits.ts";
import { needsNewVersion, nextVersion } from "../../../../protocol/signed-versions.ts";
import type { SeedChange } from "../campaign-service.ts";
import { CampaignError } from "../errors.ts";
import type { CampaignPeers } from "./campaign-peers.ts";
import type { DefinitionCalls } from "./definition-calls.ts";
import {
  ancestorsAfter,
  type Content,
  type ContentParts,
  contentIn,
  contentOf,
  NO_SEEDS,
  redated,
  restoredEntry,
} from "./definition-content.ts";
import { type DefinitionStore, isOwn, type LocalState, ownRef, type StoredCampaign } from "./definition-store.ts";
import { buildSeeds, type SeedEdit } from "./seed-builder.ts";

export interface PublisherParts {
  readonly settings: SettingsView;
  readonly store: DefinitionStore;
  readonly calls: DefinitionCalls;
  readonly keys: () => Pick<ReturnType<NodeIdentity["keys"]>, "delegation" | "serviceKey">;
  readonly fence?: WriteFence;
  readonly peers: CampaignPeers;
  /** False while the operator's entries wait for their lists of seeds, so that an absent one is not deleted. */
  readonly hasAllEntries: () => boolean;
  readonly changes: Pick<AuditLogService, "record">;
  readonly report: (problem: string | undefined) => void;
}

export interface Revision extends Pick<ContentParts, "command" | "onlyChanges" | "reassigned"> {
  /** Replaces the entry of a user in the same write; `null` deletes it. */
  readonly crawl?: CrawlConfig | null;
  readonly seeds?: SeedEdit;
  readonly isPaused?: boolean;
}

interface Outcome {
  readonly change: SeedChange;
  readonly seeds: Content["seeds"];
}

const NO_CHANGE: SeedChange = { added: 0, removed: 0, skipped: 0, skippedExamples: [] };
/** A file that is being written lacks seeds, whose sites would be crawled again when they return. */
const FILE_SETTLE_MS = 1_000;
const RETRY_MS = 30_000;
const ASK_MS = 3_000;

export class Publisher {
  readonly #parts: PublisherParts;
  readonly #locks = new Semaphore();
  readonly #lifetime = new AbortController();
  readonly #scheduler: Scheduler;
  /** These are by name. */
  readonly #problems = new Map<string, string>();
  readonly #published = new Map<string, Entry<CrawlConfig>>();
  readonly #asked = new Set<string>();
  /** Why these declared seeds are refused, so that they are not read again. */
  readonly #refused = new Map<string, { readonly source: string; readonly reason: string }>();

  constructor(parts: PublisherParts) {
    this.#parts = parts;
    this.#scheduler = new Scheduler({ schedule: {}, run: () => this.#publishAll(), onError: () => RETRY_MS });
    parts.settings.onChange("crawls", this.wake);
  }

  readonly wake = (): void => this.#scheduler.runNow();

  start(): void {
    this.wake();
    this.#scheduler.start();
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await this.#scheduler.stop();
  }

  problemOf(name: string): string | undefined {
    return this.#problems.get(name);
  }

  isCurrent(entry: Entry<CrawlConfig>): boolean {
    return this.#published.get(entry.key) === entry;
  }

  /** @param decide - called while nothing else can change the campaign */
  async revise(
    name: string,
    author: string,
    decide: (entry: Entry<CrawlConfig> | undefined, stored: StoredCampaign | undefined) => Revision,
  ): Promise<SeedChange> {
    const { settings, store } = this.#parts;
    using _locked = await this.#locks.acquire(name, this.#lifetime.signal);
    await this.#askParticipants(name);
    const revision = decide(settings.get("crawls", name), store.get(ownRef(name)));
    return await this.#publish(name, revision, author);
  }

  /** Takes over the definition of a peer that has a version which this archive does not know. */
  async catchUp(peer: string, name: string, version: number): Promise<void> {
    const isKnown = () => {
      const own = this.#parts.store.get(ownRef(name))?.definition;
      return own !== undefined && descendsFrom(own, version);
    };
    if (isKnown()) return;
    using _locked = await this.#locks.acquire(name, this.#lifetime.signal);
    const signed = isKnown() ? undefined : await this.#definitionAt(peer, name, this.#lifetime.signal);
    if (signed !== undefined) await this.#restore(peer, signed);
  }

  async #publishAll(): Promise<number | undefined> {
    const { settings, store, report, fence } = this.#parts;
    if (fence?.mayWrite() === false) await fence.whenWritable(this.#lifetime.signal);
    const crawls = settings.list("crawls").filter(({ campaign }) => campaign !== undefined);
    const own = store.all().filter(({ ref }) => isOwn(ref));
    const stored = own.filter(({ definition }) => definition.deleted !== true || this.#isMisdated(definition));
    const names = new Set([...crawls.map(({ name }) => name), ...stored.map(({ ref }) => ref.campaign)]);
    for (const name of this.#problems.keys()) if (!names.has(name)) this.#problems.delete(name);
    const publish = (name: string) =>
      this.revise(name, "", () => ({})).catch((error: unknown) => this.#problems.set(name, messageOf(error)));
    await Promise.all([...names].map(publish));
    if (fence?.mayWrite() === false) return 0;
    report([...this.#problems].map(([name, problem]) => `campaign ${name}: ${problem}`).join("; ") || undefined);
    if (crawls.some(({ seedsFile }) => seedsFile !== undefined)) return FILE_SETTLE_MS;
    const awaitsPeer = own.some(({ definition }) =>
      needsNewVersion(definition.version, definition.ancestors, Date.now()),
    );
    return this.#problems.size > 0 || awaitsPeer ? RETRY_MS : undefined;
  }

  async #publish(name: string, revision: Revision, author: string): Promise<SeedChange> {
    const { settings, store } = this.#parts;
    const entry = settings.get("crawls", name);
    const crawl = revision.crawl === undefined ? entry?.value : revision.crawl;
    const edits = revision.crawl === undefined ? [] : [editOf("crawls", name, revision.crawl, author)];
    const stored = store.get(ownRef(name));
    if (crawl?.campaign === undefined) return this.#delete(name, edits).then(() => NO_CHANGE);
    const live = stored?.definition.deleted === true ? undefined : stored;
    const declared = entry !== undefined && entry.owner !== "user";
    const listed = declared ? await this.#declaredSeeds(crawl, live?.local) : { edit: revision.seeds };
    if (live === undefined && listed.edit === undefined) {
      this.#problems.set(name, listed.problem ?? "its seeds are not stored here, and no participant has sent them");
      return NO_CHANGE;
    }
    const { change, problem } = await this.#define({ crawl, live, declared, revision, listed, edits });
    const current = declared ? entry : settings.get("crawls", name);
    this.#published.delete(name);
    this.#problems.delete(name);
    if (problem !== undefined) this.#problems.set(name, problem);
    else if (current !== undefined) this.#published.set(name, current);
    return change;
  }

  async #define({ crawl, live, declared, revision, listed, edits }: Draft) {
    const { store, peers } = this.#parts;
    const stored = store.get(ownRef(crawl.name))?.definition;
    const before = live?.definition;
    const version = this.#nextVersion(stored === undefined ? [] : [stored]);
    const { seeds, change, problem = listed.problem } = await this.#seeds(crawl.name, before, listed, version);
    const { command, onlyChanges, reassigned, isPaused = live?.local.isPaused === true } = revision;
    const source = problem === undefined ? listed.source : live?.local.source;
    const { encoding = live?.local.encoding } = listed;
    const local = { isPaused, ...(source !== undefined && { source }), ...(encoding !== undefined && { encoding }) };
    const id = before?.id ?? randomBytes(16).toString("hex");
    const invited = this.#invited(crawl, before);
    const parts = { crawl, before, version, id, invited, seeds, declared, isPaused, command, onlyChanges, reassigned };
    const content = contentOf({ ...parts, owner: literalId(peers.nodeId()) });
    if (
      live === undefined ||
      this.#isMisdated(live.definition) ||
      !isDeepStrictEqual(content, contentIn(live.definition))
    )
      await this.#save(this.#signed(content, version, stored === undefined ? [] : [stored]), local, edits);
    else if (edits.length > 0 || !isDeepStrictEqual(local, live.local)) await this.#save(live.signed, local, edits);
    return { change, problem };
  }

  /** If declared seeds are refused, the previous ones stay, and the rest of the entry applies. */
  async #seeds(
    name: string,
    before: CampaignDefinition | undefined,
    { edit, source }: ListedSeeds,
    version: number,
  ): Promise<Outcome & { readonly problem?: string }> {
    const unchanged = { seeds: before?.seeds ?? NO_SEEDS, change: NO_CHANGE };
    const isLowered = isBelow(version, before);
    if (edit === undefined && !isLowered) return unchanged;
    try {
      const { seeds, change } = await buildSeeds(
        { action: "add", lists: [], ...edit, version, isLowered },
        this.#blocksOf(name, unchanged.seeds),
        this.#lifetime.signal,
      );
      if (before === undefined && seeds.count === 0)
        throw new CampaignError("CAMPAIGN_INVALID", { reason: "the list has no http or https URL" });
      return { seeds, change };
    } catch (error) {
      if (!(error instanceof CampaignError)) throw error;
      await this.#parts.store.dropStaged(ownRef(name));
      if (source === undefined) throw error;
      this.#refused.set(name, { source, reason: error.message });
      if (before === undefined) throw error;
      return { ...unchanged, problem: error.message };
    }
  }

  #blocksOf(name: string, { blocks }: Content["seeds"]) {
    const { store } = this.#parts;
    return {
      hashes: blocks,
      read: (block: string) => store.block(ownRef(name), block, this.#lifetime.signal),
      save: (built: ReadonlyMap<string, string>) => store.saveBlocks(ownRef(name), built),
    };
  }

  async #declaredSeeds(
    { name, seeds, seedsFile, encoding }: CrawlConfig,
    known: LocalState | undefined,
  ): Promise<ListedSeeds> {
    const file = seedsFile === undefined ? undefined : await stat(seedsFile, EXACT).then(exactStats, () => undefined);
    if (seedsFile !== undefined && (file === undefined || (file.size === 0 && seeds.length === 0)))
      return { problem: `${seedsFile} is missing or empty` };
    const source = hash(
      "sha256",
      JSON.stringify([seeds, seedsFile, file?.ino, file?.ctimeMs, file?.size].concat(encoding ?? [])),
    );
    const inherited = inheritedBy(known, encoding);
    if (source === known?.source && inherited !== undefined) return { source, encoding: inherited };
    const refused = this.#refused.get(name);
    if (refused?.source === source) return { problem: refused.reason };
    if (Math.abs(Date.now() - (file?.ctimeMs ?? 0)) < FILE_SETTLE_MS) return { problem: "its seeds are being read" };
    return { source, ...(await readSeeds(seedsFile, seeds, encoding, inherited)) };
  }

  #invited({ campaign }: CrawlConfig, before: CampaignDefinition | undefined): InvitedArchive[] {
    const { current, isTrusted, mayBeTrusted, isPlain, addressesOf, nameOf, nodeId } = this.#parts.peers;
    const invited = [...new Set(invitedBy(campaign, this.#parts.peers).map(current))].flatMap((node_id) => {
      const known = before?.invited.find((one) => current(one.node_id) === node_id);
      if (node_id === nodeId() || isPlain(node_id) || !(known === undefined ? isTrusted : mayBeTrusted)(node_id))
        return [];
      const addresses = addressesOf(node_id).filter(({ length }) => length <= ASFP_LIMITS.urlChars);
      const name = nameOf(node_id).slice(0, ASFP_LIMITS.peerTextChars).toWellFormed();
      return { node_id, name, addresses: addresses.length > 0 ? addresses.slice(0, 8) : (known?.addresses ?? []) };
    });
    return invited.slice(0, CAMPAIGN_LIMITS.invited);
  }

  /** The last definition stays, so that participants that are away learn of the deletion. */
  async #delete(name: string, edits: readonly NewEdit[]): Promise<void> {
    const { settings, store, hasAllEntries } = this.#parts;
    const before = store.get(ownRef(name))?.definition;
    const isAwaited =
      !hasAllEntries() || settings.problems().some(({ kind, key }) => kind === "crawls" && key === name);
    if (before === undefined || (before.deleted === true ? !this.#isMisdated(before) : isAwaited && edits.length === 0))
      return;
    const content = {
      ...contentIn(before),
      owner: literalId(this.#parts.peers.nodeId()),
      seeds: NO_SEEDS,
      deleted: true,
    };
    await this.#save(this.#signed(content, this.#nextVersion([before]), [before]), {}, edits);
  }

  /** Once after a start, since the archive cannot tell whether it was restored. Those that are away report later. */
  async #askParticipants(name: string): Promise<void> {
    if (this.#asked.has(name)) return;
    const { settings, peers } = this.#parts;
    this.#asked.add(name);
    const invited = invitedBy(settings.get("crawls", name)?.value.campaign, peers).map(peers.current);
    const signal = anySignal([this.#lifetime.signal, AbortSignal.timeout(ASK_MS)]);
    const ask = async (peer: string) => ({ peer, signed: await this.#definitionAt(peer, name, signal) });
    for (const result of await Promise.allSettled(invited.filter(peers.isTrusted).map(ask))) {
      const { peer = "", signed } = result.status === "fulfilled" ? result.value : {};
      if (signed !== undefined) await this.#restore(peer, signed);
    }
  }

  async #definitionAt(peer: string, campaign: string, signal: AbortSignal): Promise<SignedDefinition | undefined> {
    const { calls, peers, store } = this.#parts;
    const after = store.get(ownRef(campaign))?.definition.version ?? 0;
    return (await calls.definition(peer, { owner: literalId(peers.nodeId()), campaign, after }, signal))?.signed;
  }

  async #restore(peer: string, signed: SignedDefinition): Promise<void> {
    const { settings, store, calls, peers, changes } = this.#parts;
    const theirs = signed.definition;
    const { campaign: name } = theirs;
    const ref = ownRef(name);
    const own = store.get(ref)?.definition;
    if (own !== undefined && descendsFrom(own, theirs.version)) return;
    const isFork = own !== undefined && !descendsFrom(theirs, own.version);
    if (!(isFork && own.deleted === true)) await calls.fetchBlocks(peer, theirs, { store, ref }, this.#lifetime.signal);
    const next = isFork ? await this.#merged(own, theirs) : signed;
    const entry = settings.get("crawls", name);
    const isOfUser = entry === undefined ? !theirs.declared : entry.owner === "user" && "campaign" in entry.value;
    const crawl = next.definition.deleted === true ? null : restoredEntry(next.definition, entry?.value);
    const isPaused = next.definition.paused && entry?.value.suspend !== true;
    await this.#save(next, { isPaused }, isOfUser ? [editOf("crawls", name, crawl, "")] : []);
    await changes.record("", { action: "restore-campaign", subject: `${name} from ${peers.nameOf(peer)}` });
    this.#published.delete(name);
    this.wake();
  }

  /**
   * Both were signed without knowing the other. That of the participants applies, with the restrictions and the new
   * seeds of the own one.
   */
  async #merged(own: CampaignDefinition, theirs: CampaignDefinition): Promise<SignedDefinition> {
    const version = this.#nextVersion([own, theirs]);
    // Only one of them may know that a participant has changed its key.
    const { current } = this.#parts.peers;
    const stillInvited = new Set(own.invited.map(({ node_id }) => current(node_id)));
    const invited = theirs.invited.filter(({ node_id }) => stillInvited.has(current(node_id)));
    const content = {
      ...contentIn(theirs),
      ...{ owner: literalId(this.#parts.peers.nodeId()), paused: own.paused || theirs.paused },
      ...(own.deleted === true
        ? { deleted: true, seeds: NO_SEEDS }
        : { invited, seeds: await this.#mergedSeeds(own, theirs, version) }),
    };
    return this.#signed(content, version, [own, theirs]);
  }

  /** The added seeds get the new version, so that no earlier approval covers them. */
  async #mergedSeeds(own: CampaignDefinition, theirs: CampaignDefinition, version: number): Promise<Content["seeds"]> {
    if (theirs.deleted === true || theirs.id !== own.id) return theirs.seeds;
    const blocks = this.#blocksOf(theirs.campaign, theirs.seeds);
    const added: string[] = [];
    for (const block of own.seeds.blocks) {
      const lines = seedLines(await blocks.read(block));
      added.push(...lines.flatMap(({ since, url }) => (descendsFrom(theirs, since) ? [] : url)));
    }
    if (added.length === 0) return theirs.seeds;
    const job = { action: "add", lists: [added], version, isLowered: isBelow(version, theirs) } as const;
    try {
      return (await buildSeeds(job, blocks, this.#lifetime.signal)).seeds;
    } catch (error) {
      // Together they exceed the limits. Without a merge, the participants would take no further definition.
      if (error instanceof CampaignError && error.code === "CAMPAIGN_INVALID") return theirs.seeds;
      throw error;
    }
  }

  /** This archive's clock may be behind, so a version goes back only if the clock of an invited archive agrees. */
  #readersMs(definitions: readonly CampaignDefinition[]): number | undefined {
    const { latestTimeMs, current } = this.#parts.peers;
    return latestTimeMs(definitions.flatMap(({ invited }) => invited.map(({ node_id }) => current(node_id))));
  }

  #isMisdated(definition: CampaignDefinition): boolean {
    const readersMs = this.#readersMs([definition]);
    return readersMs !== undefined && needsNewVersion(definition.version, definition.ancestors, readersMs);
  }

  #nextVersion(parents: readonly CampaignDefinition[]): number {
    const readersMs = this.#readersMs(parents) ?? Math.max(Date.now(), ...parents.map(({ version }) => version));
    return nextVersion(ancestorsAfter(parents), Date.now(), readersMs);
  }

  #signed(content: Content, version: number, parents: readonly CampaignDefinition[]): SignedDefinition {
    const { delegation, serviceKey } = this.#parts.keys();
    const definition = { ...redated(content, version), version, delegation, ancestors: ancestorsAfter(parents) };
    if ((canonicalSize(definition) ?? Number.POSITIVE_INFINITY) > DEFINITION_LIMITS.bytes)
      throw new CampaignError("CAMPAIGN_INVALID", { reason: "its patterns and steps are too large or malformed" });
    return signDefinition(definition, serviceKey);
  }

  #save(signed: SignedDefinition, local: LocalState, edits: readonly NewEdit[]): Promise<void> {
    return this.#parts.store.save(ownRef(signed.definition.campaign), { signed, local }, this.#lifetime.signal, edits);
  }
}

const isBelow = (version: number, before: CampaignDefinition | undefined): boolean => version < (before?.version ?? 0);

/** @returns `undefined` if it is still to be found in the file */
const inheritedBy = (known: LocalState | undefined, named: string | undefined): string | undefined =>
  known !== undefined && named === undefined ? known.encoding : "";

async function readSeeds(
  seedsFile: string | undefined,
  seeds: readonly string[],
  encoding: string | undefined,
  inherited: string | undefined,
): Promise<ListedSeeds> {
  if (seedsFile === undefined) return { encoding: "", edit: { action: "replace", lists: [seeds] } };
  try {
    const list = await readFile(seedsFile);
    const kept = inherited ?? formerGuess(unpacked(list));
    return { encoding: kept, edit: { action: "replace", lists: [seeds, inUnicode(list, encoding ?? kept)] } };
  } catch (error) {
    return { problem: `${seedsFile} cannot be read${error instanceof EncodingError ? `: ${error.message}` : ""}` };
  }
}

interface ListedSeeds {
  /** Absent if the seeds stay. */
  readonly edit?: SeedEdit | undefined;
  readonly source?: string;
  readonly encoding?: string;
  readonly problem?: string;
}

interface Draft {
  readonly crawl: CrawlConfig;
  readonly live: StoredCampaign | undefined;
  readonly declared: boolean;
  readonly revision: Revision;
  readonly listed: ListedSeeds;
  readonly edits: readonly NewEdit[];
}
