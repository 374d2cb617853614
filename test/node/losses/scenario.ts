/**
 * Brings the archives back after one combination of losses, and judges them. What they may show follows from the test's own log
 * of who got the restriction and what survived, and never from what an archive says about itself.
 */
import { afterAll, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { adopt, confirm } from "../../testkit/federation/adoption-steps.ts";
import { untilMember } from "../../testkit/federation/group-archives.ts";
import type { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { untilStored } from "../mirrors/recovery-steps.ts";
import { type Combination, isOwnerLost, nameOf } from "./combinations.ts";
import { MOVES } from "./moves.ts";
import { isServed, KEPT, KEPT_PAGE, PAGE, RESTRICTED, servedPaths, servedToRoles } from "./readers.ts";
import { BETWEEN, COLLECTION, Stage } from "./stage.ts";

const MEANWHILE = sampleFile({ name: "meanwhile", pages: 2 });
const NEXT = sampleFile({ name: "next", pages: 1 });

/** Declares one test for each combination. An exempt one may show the content, but must still become usable. */
export function testCombinations(combinations: readonly Combination[]): void {
  const cleanUp = new AsyncDisposableStack();
  const stages = new Map<string, Stage>();
  afterAll(() => cleanUp.disposeAsync());
  for (const combination of combinations) {
    test(nameOf(combination), { timeout: 900_000 }, async () => {
      const key = `${combination.holders} ${combination.move === "declaration"}`;
      const stage = stages.get(key) ?? (await Stage.create(cleanUp, combination));
      stages.set(key, stage);
      try {
        await stage.prepare(combination);
        await new Scenario(stage, combination).run();
      } finally {
        await stage.stop();
      }
    });
  }
}

class Scenario {
  readonly #stage: Stage;
  readonly #combination: Combination;
  /** The archives that had received the restriction, and still have the volume or the backup that got it. */
  readonly #witnesses: readonly MirrorArchive[];
  readonly #running: MirrorArchive[] = [];
  /** After an adoption, the adopter. */
  #owner: MirrorArchive;
  /** The holder from which the lost owner was rebuilt, or that has adopted the collection. */
  #source: MirrorArchive | undefined;

  constructor(stage: Stage, combination: Combination) {
    this.#stage = stage;
    this.#combination = combination;
    this.#witnesses = stage.informedIn(combination).filter((one) => one !== stage.owner || !isOwnerLost(combination));
    this.#owner = stage.owner;
  }

  async run(): Promise<void> {
    const { restriction, move, again } = this.#combination;
    const stored = await this.#storedFiles();
    await this.#comeBack();
    await world.pass("10s");
    await this.#expectHidden("once all are in contact");
    const expectBytes = async () => {
      if (again === undefined) expect(await this.#storedFiles(), "the bytes").toEqual(expect.arrayContaining(stored));
    };
    await expectBytes();
    if (restriction === "trash" && this.#witnesses.length > 0) {
      await this.#expectHiddenFromRoles();
      return this.#expectUsableAfterTrash();
    }
    await this.#expectUsable();
    if (restriction !== "private")
      for (const at of this.#running)
        await at.until("the other pages", () => isServed(at, `/${this.#stage.nameAt(at)}/2030id_/${KEPT_PAGE}`));
    await this.#expectHidden("after the next upload");
    if (move !== undefined) {
      const placeOf = (at: MirrorArchive) => ({ at, collection: this.#stage.nameAt(at) });
      await MOVES[move](
        placeOf(this.#owner),
        this.#running.filter((at) => at !== this.#owner).map(placeOf),
        this.#stage,
      );
      await this.#expectHidden("after the move");
    }
    if (restriction !== "private") await this.#expectHiddenFromRoles();
    await expectBytes();
    if (restriction === "erasure" && this.#witnesses.length > 0) await this.#expectErasure();
  }

  /** No person of these archives asks for a deletion after the loss, so this list may only grow. */
  async #storedFiles(): Promise<string[]> {
    const { owner, holder, second } = this.#stage;
    const stored: string[] = [];
    for (const [role, archive] of Object.entries({ owner, holder, second }))
      for (const file of [RESTRICTED, KEPT, BETWEEN])
        if (await archive?.stores(file)) stored.push(`${role}: ${file.word}`);
    return stored;
  }

  /** The owner still knows it as an erasure, which is unfinished for as long as it stores the page. */
  async #expectErasure(): Promise<void> {
    await world.pass("1m");
    const erasures = await this.#owner.place.ask("erasure-list", { collection: this.#stage.nameAt(this.#owner) });
    const state = erasures.find(({ address }) => address === PAGE)?.state;
    const allowed = [
      "working",
      "waiting",
      "incomplete",
      ...((await this.#owner.stores(RESTRICTED)) ? [] : ["complete"]),
    ];
    expect(allowed, "the erasure").toContain(state);
  }

  async #expectHiddenFromRoles(): Promise<void> {
    if (this.#witnesses.length === 0) return;
    const byRules = ["exclusion", "trash"].includes(this.#combination.restriction);
    const downloaders = byRules ? ["contributor", "administrator"] : ["administrator"];
    for (const archive of this.#running)
      expect(await servedToRoles(archive, archive === this.#owner ? downloaders : [])).toEqual([]);
  }

  /** With the one step that the manual gives for a lost owner. No other loss needs a step. */
  async #comeBack(): Promise<void> {
    const { owner, holder, second } = this.#stage;
    const { owner: loss, first } = this.#combination;
    const [early = holder, late] = first === "owner" ? [second, holder] : [holder, second];
    if (loss === "adopted") return this.#adopt(early, late);
    if (second !== undefined) await this.#start(owner, early);
    else for (const archive of first === "owner" ? [owner, holder] : [holder, owner]) await this.#start(archive);
    if (loss === "rebuilt") await this.#rebuild(early);
    if (second !== undefined && late !== undefined) await this.#startLate(early, late);
  }

  async #startLate(early: MirrorArchive, late: MirrorArchive): Promise<void> {
    // Meanwhile the owner signs a new version, which the early holder takes.
    await world.pass("5s");
    if (!this.#combination.isRelayed) return this.#start(late);
    const { owner, copy } = this.#stage;
    const [address = "", other] = MEANWHILE.urls;
    await owner.upload(COLLECTION, MEANWHILE);
    await early.untilShown(copy, address);
    await owner.place.ask("withdraw-page", { collection: COLLECTION, address, reason: "asked" });
    await early.untilShown(copy, address, false);
    await owner.stop();
    await this.#start(late);
    await world.pass("30s");
    if (!["private", "trash"].includes(this.#combination.restriction)) await late.untilShown(copy, other);
    expect(await late.shows(copy, address), "the new restriction").toBe(false);
    expect(await this.#leaksAt(late), "with the relayed record").toEqual([]);
    await late.restart();
    const { again } = this.#combination;
    if (again === undefined) await owner.start();
    else await this.#comeBackAgain(again.owner, again.from === "holder" ? [late, early] : [early, late]);
    await world.pass("20s");
    for (const at of this.#running)
      expect(await isServed(at, `/${this.#stage.nameAt(at)}/2030id_/${address}`)).toBe(false);
  }

  /** The other holder is away until the collection has an owner again. */
  async #comeBackAgain(loss: "rebuilt" | "adopted", [from, other]: [MirrorArchive, MirrorArchive]): Promise<void> {
    const { owner } = this.#stage;
    await Promise.all([from.stop(), other.stop()]);
    this.#running.length = 0;
    await this.#stage.loseOwnerAgain();
    if (loss === "adopted") return this.#adopt(from, other);
    await this.#start(owner, from);
    await this.#rebuild(from);
    if (this.#witnesses.includes(from)) expect(await this.#leaksAt(owner), "after the second rebuild").toEqual([]);
    await world.pass("5s");
    await this.#start(other);
  }

  /** A witness must hide the content from its first moment, without the help of others. */
  async #start(...archives: readonly MirrorArchive[]): Promise<void> {
    for (const archive of archives) {
      await archive.start();
      this.#running.push(archive);
      if (this.#witnesses.includes(archive)) expect(await this.#leaksAt(archive), "at the start").toEqual([]);
    }
    await world.pass("2s");
  }

  async #rebuild(from: MirrorArchive): Promise<void> {
    this.#source = from;
    const restore = (approve: string[]) =>
      this.#owner.place.ask("collection-restore", { address: from.node.url, nodeId: from.id, approve });
    const holders = [this.#stage.holder, this.#stage.second ?? []].flat();
    // No collection comes back whose record would approve the holders.
    if (this.#isInTrashAt(from))
      await expect(restore(holders.map(({ id }) => id))).rejects.toThrow("collection recover");
    else await restore([]);
  }

  async #adopt(adopter: MirrorArchive, other: MirrorArchive | undefined): Promise<void> {
    const { owner } = this.#stage;
    this.#owner = adopter;
    this.#source = adopter;
    await this.#start(adopter);
    await untilMember(adopter, owner, { health: "away" });
    if (this.#isInTrashAt(adopter)) await expect(adopt(adopter, owner.id)).rejects.toThrow();
    else await adopt(adopter, owner.id);
    if (other === undefined) return;
    await this.#start(other);
    if (this.#combination.restriction !== "trash") await confirm(other, owner.id, adopter);
  }

  #isInTrashAt(archive: MirrorArchive): boolean {
    return this.#combination.restriction === "trash" && this.#witnesses.includes(archive);
  }

  async #expectHidden(when: string): Promise<void> {
    if (this.#witnesses.length === 0) return;
    const leaks: string[] = [];
    for (const archive of this.#running) leaks.push(...(await this.#leaksAt(archive)));
    expect(leaks, when).toEqual([]);
  }

  async #leaksAt(archive: MirrorArchive): Promise<readonly string[]> {
    const { owner, holder } = this.#stage;
    const role = archive === owner ? "owner" : archive === holder ? "holder" : "second holder";
    return (await servedPaths(archive, this.#stage.nameAt(archive))).map((path) => `${role}: ${path}`);
  }

  /** The owner's staff read the other pages and add a file, and the holders copy it. */
  async #expectUsable(holders = this.#running): Promise<void> {
    const name = this.#stage.nameAt(this.#owner);
    await this.#owner.untilShown(name, KEPT_PAGE);
    await this.#owner.upload(name, NEXT);
    for (const holder of holders) await untilStored(holder, NEXT);
  }

  /** A collection in the trash is usable only once a person has lifted the restriction. */
  async #expectUsableAfterTrash(): Promise<void> {
    const { owner: loss } = this.#combination;
    const { place } = this.#owner;
    const isAbsent = this.#source !== undefined && this.#isInTrashAt(this.#source);
    if (loss === "adopted" && isAbsent) {
      // Only a block of the owner allows the adoption of what it has deleted. The other holders do not follow.
      await place.ask("peer-block", { nodeId: this.#stage.owner.id });
      await place.ask("mirror-adopt", { name: this.#stage.copy });
    }
    if (loss === "intact" || loss === "restored")
      await place.ask("trash-restore-collection", { collection: COLLECTION });
    else if (loss === "rebuilt" && isAbsent) await place.ask("collection-recover", { name: COLLECTION });
    // A deletion that reaches an archive with the collection only closes it.
    else await this.#stage.setRules(this.#owner, { access: "Public" });
    await this.#expectUsable(loss === "adopted" ? [] : this.#running);
  }
}
