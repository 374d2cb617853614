/**
 * A group of an owner and its holders, with one collection and two backups of each archive. Forming it costs more than a
 * scenario, so its stopped state is saved before and after each restriction, and every scenario starts from these.
 */
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "vitest";
import type { FederationDocument } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { untilErasure } from "../archive/erasure-steps.ts";
import { untilStored } from "../mirrors/recovery-steps.ts";
import type { Combination } from "./combinations.ts";
import { KEPT, PAGE, pathsToPage, RESTRICTED, servedPaths } from "./readers.ts";
import { Volume } from "./volume.ts";

export const COLLECTION = "town";
/** It arrives between the two backups, so the older one lacks a part of the collection's feed. */
export const BETWEEN = sampleFile({ name: "eve", pages: 1 });

const BEFORE = "before";
const takedown = { collection: COLLECTION, address: PAGE, reason: "court order" };

interface Member {
  readonly archive: MirrorArchive;
  readonly volume: Volume;
  readonly url: string;
  olderBackup?: string | undefined;
}

export class Stage {
  readonly owner: MirrorArchive;
  readonly holder: MirrorArchive;
  readonly second: MirrorArchive | undefined;
  /** The holders' name for the collection. */
  readonly copy: string;
  readonly #members: readonly Member[];
  readonly #saved = new Set<string>();

  private constructor(members: readonly [Member, Member, ...Member[]]) {
    this.#members = members;
    this.owner = members[0].archive;
    this.holder = members[1].archive;
    this.second = members[2]?.archive;
    this.copy = `${COLLECTION}-${this.owner.id.slice(0, 8)}`;
  }

  /** Leaves all archives stopped. */
  static async create(cleanUp: AsyncDisposableStack, { holders, move }: Combination): Promise<Stage> {
    const { path } = cleanUp.use(await tempDir("losses"));
    const started = await MirrorArchive.startApart(cleanUp, ["owner", "holder", "second"].slice(0, 1 + holders));
    const members: Member[] = [];
    for (const [name, archive] of Object.entries(started))
      members.push({
        archive,
        volume: await Volume.of(archive.place.dataDir, join(path, name)),
        url: archive.node.url,
      });
    const stage = new Stage(members as [Member, Member]);
    await stage.#fill(move === "declaration");
    return stage;
  }

  async #fill(isDeclared: boolean): Promise<void> {
    const { owner } = this;
    const holders = this.#members.slice(1).map(({ archive }) => archive);
    for (const member of this.#members) await member.archive.restart(() => configure(member));
    await formGroup([owner, ...holders]);
    await (isDeclared ? this.declare() : this.setRules(owner, { access: "Public" }));
    await owner.upload(COLLECTION, RESTRICTED, KEPT);
    for (const holder of holders) await untilStored(holder, RESTRICTED).then(() => untilStored(holder, KEPT));
    for (const member of this.#members) {
      await member.archive.place.command("backup");
      member.olderBackup = (await member.archive.place.ask("backup-list", {}))[0]?.backup;
    }
    await owner.upload(COLLECTION, BETWEEN);
    for (const holder of holders) await untilStored(holder, BETWEEN);
    await world.pass("3s");
    for (const { archive } of this.#members) {
      await archive.place.command("backup");
      // Otherwise the judge would pass whatever happens.
      expect(await servedPaths(archive, this.nameAt(archive))).toEqual(pathsToPage(this.nameAt(archive)));
    }
    await this.#save(BEFORE);
  }

  nameAt(archive: MirrorArchive): string {
    return archive === this.owner ? COLLECTION : this.copy;
  }

  declare(): Promise<void> {
    return this.owner.declare({ name: COLLECTION, group: GROUP, copies: { minCopies: this.#members.length } });
  }

  /** Replaces all rules, and has the group keep a copy at every member. */
  async setRules(at: MirrorArchive, rules: { access: "Public" | "Private"; exclude?: string[] }): Promise<void> {
    const copies = { minCopies: this.#members.length };
    await at.place.ask("collection-save", { name: this.nameAt(at), embargoSeconds: 0, ...rules, group: GROUP, copies });
  }

  /** The archives that run while the restriction is made. */
  informedIn({ holder }: Combination): readonly MirrorArchive[] {
    return [this.owner, (holder === "away" ? this.second : this.holder) ?? []].flat();
  }

  /** Gives the stopped archives the volumes, backups and configurations that the restriction and their losses leave. */
  async prepare(combination: Combination): Promise<void> {
    const { restriction, owner, holder } = combination;
    const course = owner === "old snapshot" || owner === "rehearsed" ? owner : "plain";
    const after = `${restriction}-${holder === "away" ? "away" : "present"}-${course}`;
    if (!this.#saved.has(after)) await this.#restrict(combination, after);
    const losses = [owner, holder, "intact"] as const;
    for (const [at, member] of this.#members.entries()) await lose(member, losses[at] ?? "intact", after);
  }

  /** The stopped owner keeps only its keys. */
  async loseOwnerAgain(): Promise<void> {
    for (const member of this.#members.slice(0, 1)) await lose(member, "rebuilt", BEFORE);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#members.map(({ archive }) => archive.stop()));
  }

  async #restrict(combination: Combination, state: string): Promise<void> {
    for (const member of this.#members)
      await lose(
        member,
        member.archive === this.owner && combination.owner === "rehearsed" ? "restored" : "intact",
        BEFORE,
      );
    const informed = this.informedIn(combination);
    await Promise.all(informed.map((archive) => archive.start()));
    for (const holder of informed.slice(1)) await holder.untilMirror(this.copy, { state: "Following" });
    // A restored copy waits for its holder.
    if (combination.owner === "rehearsed" && combination.holder === "away")
      await this.owner.place.ask("collection-reopen", { name: COLLECTION });
    await this.#make(combination.restriction);
    for (const holder of informed.slice(1)) await holder.untilShown(this.copy, PAGE, false);
    // The manual promises that backups have a restriction "within seconds".
    await world.pass("5s");
    if (combination.owner === "old snapshot") await this.owner.place.command("backup");
    await this.#save(state);
  }

  async #make(restriction: Combination["restriction"]): Promise<unknown> {
    const { owner } = this;
    switch (restriction) {
      case "page":
        return owner.place.ask("withdraw-page", takedown);
      case "file":
        return owner.place.ask("withdraw", { collection: COLLECTION, hash: RESTRICTED.sha256, erase: true });
      case "erasure": {
        const { id } = await owner.place.ask("erase-page", { ...takedown, skipHolders: true });
        return untilErasure(owner, { collection: COLLECTION, id }, "complete");
      }
      case "exclusion":
        return this.setRules(owner, { access: "Public", exclude: [PAGE] });
      case "private":
        return this.setRules(owner, { access: "Private" });
      case "trash":
        return owner.place.ask("collection-remove", { name: COLLECTION, trash: true });
    }
  }

  async #save(state: string): Promise<void> {
    await this.stop();
    for (const { volume } of this.#members) await volume.save(state);
    this.#saved.add(state);
  }
}

/** Replaces the settings of an earlier scenario. */
function configure({ archive, volume }: Member, settings: object = {}): Promise<void> {
  const backup = { destination: { folder: volume.backups }, schedule: "0 0 1 7 *" };
  const unset = { restoreFrom: undefined, restoreBackup: undefined, files: undefined, primary: undefined };
  return archive.configure({ backup, ...unset, ...settings });
}

/** @param state - what the archive had when it was lost */
async function lose(member: Member, loss: Combination["owner" | "holder"], state: string): Promise<void> {
  const { archive, volume, olderBackup } = member;
  archive.place.memberName = undefined;
  await volume.loadBackups(state);
  switch (loss) {
    case "intact":
    case "away":
      await volume.loadInPlace(state);
      return configure(member);
    case "snapshot":
    case "old snapshot":
    case "rehearsed":
      await volume.loadInPlace(BEFORE);
      return configure(member);
    case "failed over":
      await volume.loadCopy(BEFORE);
      return promote(member);
    case "restored":
    case "newest backup":
    case "older backup":
      await volume.keepOnlyKeys(state);
      return configure(member, {
        restoreFrom: { folder: volume.backups },
        restoreBackup: loss === "older backup" ? olderBackup : undefined,
      });
    case "rebuilt":
    case "adopted":
      await volume.keepOnlyKeys(state);
      return configure(member, { backup: undefined });
  }
}

/** The volume is that of a read replica which lags behind, and gets the assignment with which the operator begins a failover. */
async function promote(member: Member): Promise<void> {
  const { place } = member.archive;
  const url = member.url.replace("localhost", "127.0.0.1");
  const path = dataFiles(place.dataDir).federation;
  const {
    sequence,
    issuedAt,
    digest: _digest,
    ...stored
  } = JSON.parse(await readFile(path, "utf8")) as FederationDocument;
  const content = { ...stored, primary: { term: 1, state: "Starting", name: "owner-1", url, isFailover: true } };
  await writeFile(
    path,
    JSON.stringify({ ...content, sequence: sequence + 1, issuedAt, digest: documentDigest(content) }),
  );
  place.memberName = "owner-1";
  const { dataDir } = place;
  await copyFile(dataFiles(dataDir).accessToken, join(dataDir, "token"));
  // It has served readers until now.
  await writeFile(dataFiles(dataDir).absence, JSON.stringify({ runningAtMs: Date.now(), absentMs: 0 }));
  const files = { keys: dataFiles(dataDir).keys, access: dataDir, trust: dataDir, federation: dataDir };
  await configure(member, { files, primary: { name: "owner-0", url, replicas: [] } });
}
