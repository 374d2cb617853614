/** Takes the cases of one federation through the same steps, tells their tables, and has the archives judged after each step. */
import { cp, rename, rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { untilErasure } from "../archive/erasure-steps.ts";
import {
  type Case,
  type Federation,
  HOLDERS,
  type Holder,
  type Level,
  NAMES,
  nameOfCase,
  nameOfPolicy,
  POLICIES,
  type When,
} from "./cases.ts";
import { contentOf, EMBARGO_SECONDS } from "./content.ts";
import { type Archives, Judge, type Subject } from "./judge.ts";
import { choose, decisionsOf, holderState, savePolicy } from "./steps.ts";
import { EITHER, NO, Relations, Table, YES } from "./table.ts";

/** The cases of a federation have up to 100 pages with the same word, which is what one search lists. */
export const MOST_CASES = 24;

interface Running extends Subject, Case {
  /** The id of the takedown in its record. */
  takedown?: string | undefined;
}

export function testFederation(name: string, federation: Federation, cases: () => readonly Case[]): void {
  test(name, { timeout: 1_800_000 }, async () => {
    // Each scenario takes weeks, and the embargo must still cover its page.
    world.reset();
    await using cleanUp = new AsyncDisposableStack();
    const archives = await MirrorArchive.startApart(cleanUp, NAMES);
    const faults = await new Scenario(archives, federation, cases()).run();
    expect(faults.length, `\n${faults.join("\n")}\n`).toBe(0);
  });
}

class Scenario {
  readonly #archives: Archives;
  readonly #federation: Federation;
  readonly #relations: Relations;
  readonly #cases: readonly Running[];
  readonly #judge: Judge;

  constructor(archives: Archives, federation: Federation, cases: readonly Case[]) {
    this.#archives = archives;
    this.#federation = federation;
    this.#relations = new Relations(federation);
    this.#judge = new Judge(archives, this.#relations);
    this.#cases = cases.map((one, index) => ({
      ...one,
      ...contentOf(index),
      name: nameOfCase(one),
      table: new Table(one, this.#relations),
    }));
  }

  /** @returns the faults */
  async run(): Promise<readonly string[]> {
    await this.#fill();
    await this.#restrict("before");
    await this.#copy("after the copy");

    const knewC = this.#relations.areInContact("A", "C");
    const heldByC = new Set(this.#cases.filter(({ table }) => table.stores("C", "target") === YES));
    await this.#changeTrust("after");
    await this.#restrict("after");
    // The policies' interval is a year.
    await world.pass("15s");
    await this.#judge.judge("seconds after the restriction", this.#cases, false);
    await this.#judgeRecords(knewC ? heldByC : new Set());

    await this.#widenAndAddFiles();
    await this.#copy("after the holders have widened");

    await this.#switchSourceOff();
    await this.#copy("without the source");
    await this.#withEmptySource(() => this.#copy("with a source that has no files"));
    await this.#liftAndConsent();
    return this.#judge.faults;
  }

  async #fill(): Promise<void> {
    const { A, B, C } = this.#archives;
    await this.#trustAtSource();
    await B.place.addPeer(A.place);
    await B.place.addPeer(C.place);
    await C.place.addPeer(B.place);
    if (this.#federation.shape === "triangle") await C.place.addPeer(A.place);
    await this.#changeTrust("before");
    for (const { collection, source, holders, files } of this.#cases) {
      await setRules(A, collection, source);
      for (const holder of HOLDERS) await setRules(this.#archives[holder], collection, holders[holder][0]);
      await A.upload(collection, files.target, files.other);
      await B.upload(collection, files.own);
    }
    await world.pass("5s");
  }

  async #trustAtSource(): Promise<void> {
    const { A, B, C } = this.#archives;
    await A.place.addPeer(B.place);
    if (this.#relations.isPartner("C") || this.#federation.whitelist === "has C") await A.place.addPeer(C.place);
  }

  async #changeTrust(when: When): Promise<void> {
    const { A, C } = this.#archives;
    const { block, whitelist } = this.#federation;
    this.#relations.isAfterCopy = when === "after";
    if (whitelist === "loses C" && when === "after") await A.place.ask("peer-remove", { nodeId: C.id });
    if (block?.when === when)
      await this.#archives[block.by].place.ask("peer-block", { nodeId: block.by === "A" ? C.id : A.id });
  }

  /** Runs B's policy and then C's, and judges all cases. */
  async #copy(step: string, cases = this.#cases): Promise<void> {
    const { A, B, C } = this.#archives;
    await savePolicy(B, "from-a", { peers: [A.id] });
    await world.pass("10s");
    for (const policy of POLICIES) {
      const include = this.#cases.filter((one) => one.policy === policy).map(({ collection }) => collection);
      const peers = policy.selectsA ? [A.id, B.id] : [B.id];
      const name = nameOfPolicy(policy).toLowerCase().replaceAll(" ", "-");
      if (include.length > 0) await savePolicy(C, name, { peers, include, includeCopies: policy.includeCopies });
    }
    await world.pass("10s");
    await world.skip("3m", "3s");
    for (const { table } of this.#cases) table.copy();
    await this.#judge.judge(step, cases);
  }

  async #restrict(when: When): Promise<void> {
    const { A } = this.#archives;
    const cases = this.#cases.filter(({ restriction }) => restriction?.when === when);
    for (const one of cases) {
      one.takedown = await restrict(A, one);
      one.table.restrict();
    }
    // It never waits for the holders of a policy.
    for (const { collection, restriction, takedown: id = "" } of cases)
      if (restriction?.kind === "erasure") await untilErasure(A, { collection, id }, "complete");
  }

  /** @param knownAtC - the cases in which C had the file while it was in contact with the source */
  async #judgeRecords(knownAtC: ReadonlySet<Running>): Promise<void> {
    const { A, B, C } = this.#archives;
    for (const one of this.#cases) {
      const { collection, takedown: id, restriction, table, policy } = one;
      if (id === undefined || restriction?.when !== "after") continue;
      const expectState = async (holder: Holder, state: string) => {
        const seen = await holderState(A, { collection, id }, { B, C }[holder]);
        this.#judge.compare(one, "the record", `${holder} as ${state}, not ${seen}`, YES, seen === state);
      };
      if (table.stores("B", "target") === YES) await expectState("B", "hidden");
      if (knownAtC.has(one) && policy.selectsA)
        await expectState("C", this.#relations.areInContact("A", "C") ? "hidden" : "unknown");
    }
  }

  async #widenAndAddFiles(): Promise<void> {
    for (const { collection, holders, table } of this.#cases) {
      for (const holder of HOLDERS) {
        const [, wider] = holders[holder];
        if (wider !== undefined) await setRules(this.#archives[holder], collection, wider);
      }
      table.widenHolders();
    }
    await world.pass("5s");
    for (const { collection, restriction, files, table } of this.#cases) {
      if (restriction?.kind === "collection to trash") continue;
      await this.#archives.A.upload(collection, files.late);
      table.addLateFile();
    }
  }

  /** For longer than a trash keeps other files. The holders also restart, so that they rely on what they have stored. */
  async #switchSourceOff(): Promise<void> {
    const { A, B, C } = this.#archives;
    await A.stop();
    this.#relations.isSourceUp = false;
    for (let fortnight = 0; fortnight < 3; fortnight += 1) await world.skip("14d");
    await Promise.all([B.restart(), C.restart()]);
  }

  /** The source has only its keys. Its administrator first adds the peers again, and later the collections with their rules. */
  async #withEmptySource(meanwhile: () => Promise<void>): Promise<void> {
    const { A, B, C } = this.#archives;
    const { dataDir } = A.place;
    const saved = `${dataDir}.saved`;
    await rename(dataDir, saved);
    await cp(dataFiles(saved).keys, dataFiles(dataDir).keys, { recursive: true });
    await A.start();
    this.#relations.isSourceUp = true;
    await this.#trustAtSource();
    if (this.#relations.blocks("A")) await A.place.ask("peer-block", { nodeId: C.id });
    await world.pass("5s");
    await savePolicy(B, "from-a", { peers: [A.id] });
    await world.pass("10s");
    for (const one of this.#cases) {
      if (one.restriction?.kind !== "collection to trash") await setRestrictedRules(A, one);
      one.table.setLostFiles(true);
    }
    await meanwhile();
    for (const holder of HOLDERS) await this.#judgeOpenings(holder);
    await A.restart(() => rm(dataDir, { recursive: true }).then(() => rename(saved, dataDir)));
    for (const { table } of this.#cases) table.setLostFiles(false);
    await world.pass("5s");
  }

  async #liftAndConsent(): Promise<void> {
    const { A } = this.#archives;
    const lifted = this.#cases.filter(({ restriction }) => restriction !== undefined && restriction.kind !== "erasure");
    for (const one of lifted) {
      await lift(A, one);
      one.table.lift();
    }
    await this.#copy("after the lifting");

    for (const holder of HOLDERS) {
      const archive = this.#archives[holder];
      const waiting = this.#cases.filter(({ table }) => table.mayOpen(holder));
      await this.#judgeOpenings(holder);
      for (const decision of await decisionsOf(archive, "consent-opening")) await choose(archive, decision, "accept");
      for (const { table } of waiting) table.consent(holder);
      await this.#copy(`after ${holder} has consented`, waiting);
      await this.#judgeOpenings(holder, () => false);
    }
  }

  async #judgeOpenings(holder: Holder, mayWait = (one: Running) => one.table.mayOpen(holder)): Promise<void> {
    const decisions = await decisionsOf(this.#archives[holder], "consent-opening");
    for (const one of this.#cases) {
      const waits = decisions.some(({ subject }) => subject === one.collection);
      this.#judge.compare(one, holder, "a decision to open", mayWait(one) ? EITHER : NO, waits);
    }
  }
}

/** @returns the id of the takedown, if the restriction is one */
async function restrict(at: MirrorArchive, one: Running): Promise<string | undefined> {
  const { collection, restriction, pages, files } = one;
  const page = { collection, address: pages.target.url, reason: "court order" };
  const hash = files.target.sha256;
  const kind = restriction?.kind;
  if (kind === "page") return (await at.place.ask("withdraw-page", page)).id;
  if (kind === "erasure") return (await at.place.ask("erase-page", page)).id;
  if (kind === "file") await at.place.ask("withdraw", { collection, hash, erase: true });
  else if (kind === "file to trash") await at.place.ask("withdraw", { collection, hash, trash: true });
  else if (kind === "collection to trash") await at.place.ask("collection-remove", { name: collection, trash: true });
  else await setRestrictedRules(at, one);
  return kind === "file" ? hash : undefined;
}

function lift(at: MirrorArchive, { collection, source, restriction, takedown = "", files }: Running): Promise<unknown> {
  const kind = restriction?.kind;
  if (kind === "page") return at.place.ask("withdrawn-page-restore", { collection, id: takedown });
  if (kind === "file") return at.upload(collection, files.target);
  if (kind === "file to trash") return at.place.ask("trash-restore-file", { collection, hash: files.target.sha256 });
  if (kind === "collection to trash") return at.place.ask("trash-restore-collection", { collection });
  return setRules(at, collection, source);
}

/** Replaces all rules. */
async function setRules(at: MirrorArchive, name: string, access: Level, rules: object = {}): Promise<void> {
  await at.place.ask("collection-save", { name, access, embargoSeconds: 0, exclude: [], ...rules });
}

/** The rules of the source while its restriction stands. */
function setRestrictedRules(at: MirrorArchive, { collection, source, restriction, pages }: Running): Promise<void> {
  const kind = restriction?.kind;
  if (kind === "exclusion") return setRules(at, collection, source, { exclude: [pages.target.url] });
  if (kind === "embargo") return setRules(at, collection, source, { embargoSeconds: EMBARGO_SECONDS });
  if (kind === "federation") return setRules(at, collection, "Federation");
  return setRules(at, collection, kind === "private" ? "Private" : source);
}
