/**
 * Deleted files and collections are hidden at once, can be restored for 30 days, and are erased after that.
 *
 * @module-tag gate
 */
import { readFile, writeFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { OPERATIONS_PATH, PREVIEW_SUFFIX } from "../../../node/src/contract/operation-calls.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { inPlaceNode } from "../../testkit/nodes/in-place-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { sourceFolder } from "../../testkit/samples/source-folder.ts";
import { world } from "../../testkit/simulation/world.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const SYSTEM = { tags: "system" };
const fileOf = (name: string) => sampleFile({ name, pages: 2 });
const [first, second, third] = [fileOf("first"), fileOf("second"), fileOf("third")];
const pathOf = ({ sha256 }: SampleFile, collection: string) => `/api/v1/collections/${collection}/warcs/${sha256}`;
const trashPath = ({ sha256 }: SampleFile, collection: string) => `/api/v1/trash/${collection}/files/${sha256}`;

async function trash(api: NodeArchive, file: SampleFile, collection = "default"): Promise<void> {
  expect((await api.send("DELETE", `${pathOf(file, collection)}?trash=true`)).status).toBe(204);
}

async function restore(api: NodeArchive, file: SampleFile, collection = "default"): Promise<void> {
  expect((await api.send("POST", `${trashPath(file, collection)}/restore`)).status).toBe(204);
}

async function listed(api: NodeArchive): Promise<readonly string[]> {
  const { items } = (await api.get("/api/v1/trash")).json as { items: { collection: string; hash?: string }[] };
  return items.map(({ collection, hash }) => hash ?? collection);
}

const output = async ({ place }: MirrorArchive, command: string): Promise<string> =>
  (await runCommandInProcess(command, "--data", place.dataDir)).stdout;

/** The ways in which the holder of the token finds the file. */
async function waysTo(api: NodeArchive, file: SampleFile, collection: string): Promise<readonly string[]> {
  const [url = ""] = file.urls;
  const ways = {
    replay: [`/${collection}/2020id_/${url}`, file.word],
    all: [`/all/cdx?url=${url}`, "text/html"],
    cdx: [`/${collection}/cdx?url=${url}`, "text/html"],
    memento: [`/${collection}/timemap/link/${url}`, "memento"],
    search: [`/api/v1/search?q=${file.word}&timeout_ms=10000`, url],
    download: [`${pathOf(file, collection)}/content`, ""],
    wasapi: ["/wasapi/v1/webdata", file.sha256],
  };
  const found: string[] = [];
  for (const [way, [path = "", sign = ""]] of Object.entries(ways)) {
    const { status, text } = await api.get(path);
    if (status === 200 && text.includes(sign)) found.push(way);
  }
  return found;
}

test("a file is hidden everywhere, and comes back after a restart, until it is erased", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library } = await MirrorArchive.startAll(cleanUp, "library");
  await library.declare({ name: "news" });
  await library.upload("default", first, second);
  await library.upload("news", second);
  await library.api.searchable(first.sha256);
  const ways = await waysTo(library.api, first, "default");
  expect(ways).toEqual(expect.arrayContaining(["replay", "cdx", "memento", "search", "download", "wasapi"]));

  const page = `/withdraw?collection=default&hash=${first.sha256}`;
  const person = await library.user();
  expect((await person.get(page)).text).toContain('name="trash" value="true" checked');
  const form = { collection: "default", hash: first.sha256 };
  expect(await person.send(page, "/withdraw", { ...form, reason: "duplicate", trash: "true" })).toBe(303);
  expect(await waysTo(library.api, first, "default")).toEqual([]);
  expect((await library.api.upload(first.bytes)).status).toBe(409);
  await library.restart();
  await trash(library.api, first);
  expect(await waysTo(library.api, first, "default")).toEqual([]);
  expect(library.node.log()).not.toContain("undeclared");
  expect((await (await library.user()).get("/_trash")).text).toContain("wordfirst.warc.gz");
  expect(await (await library.user()).send("/_trash", "/_trash", { ...form, action: "restore" })).toBe(303);
  await restore(library.api, first);
  await library.api.searchable(first.sha256);
  expect(await waysTo(library.api, first, "default")).toEqual(ways);
  expect(await listed(library.api)).toEqual([]);
  // It is not in the trash.
  expect((await library.api.send("DELETE", trashPath(first, "default"))).status).toBe(404);

  await trash(library.api, first);
  await library.upload("default", first);
  expect(await listed(library.api)).toEqual([]);
  await trash(library.api, first);
  await library.place.command("trash", "erase", "default", "--file", first.sha256, "--dry-run");
  expect(await library.stores(first)).toBe(true);
  for (const _ of [1, 2]) await library.place.command("trash", "erase", "default", "--file", first.sha256);
  expect(await library.stores(first)).toBe(false);
  expect((await library.api.send("POST", `${trashPath(first, "default")}/restore`)).status).toBe(404);

  await trash(library.api, second);
  expect(await library.shows("news", second.urls[0])).toBe(true);
  expect((await library.api.withdraw(second.sha256, "news")).headers["archive-still-in"]).toBe("default");
  expect(await library.stores(second)).toBe(true);
  expect((await library.api.withdraw(second.sha256)).status).toBe(204);
  expect([await library.stores(second), await listed(library.api)]).toEqual([false, []]);
  const { changes } = await library.place.ask("audit-list", { limit: 100 });
  const count = (wanted: string) => changes.filter(({ action }) => action === wanted).length;
  expect([count("restore"), count("erase")]).toEqual([1, 1]);
});

test(
  "a collection keeps its name, rules and tags in the trash, and peers' copies of it stay hidden",
  SYSTEM,
  async () => {
    await using cleanUp = new AsyncDisposableStack();
    const { library, partner } = await MirrorArchive.startAll(cleanUp, "library", "partner");
    const path = "/api/v1/collections/papers";
    const rules = { access: "Private", exclude: [first.urls[1]], networks: ["192.0.2.0/24"] };
    const before = await library.api.send("PUT", path, { ...rules, description: { title: "Papers" } });
    await library.upload("papers", first, second);
    await partner.upload("default", first, third);
    const tags = { collection: "papers", url: first.urls[0] ?? "", tags: "politics" };
    expect(await (await library.user()).send("/collection", "/tags", tags)).toBe(303);
    await Promise.all([library.api.searchable(first.sha256, "papers"), partner.api.searchable(third.sha256)]);
    await library.until("the partner's pages", async () =>
      (await waysTo(library.api, third, "papers")).includes("search"),
    );

    const form = { name: "papers", confirm: "papers", trash: "true" };
    expect(await (await library.user()).send("/collection", "/collection/delete", form)).toBe(303);
    expect(await waysTo(library.api, first, "papers")).toEqual([]);
    expect((await library.api.send("PUT", path, { access: "Public" })).status).toBe(409);
    await library.restart(() => library.declare({ name: "papers" }));
    expect(await library.collections()).toEqual(["default"]);
    await library.restart(() => library.configure({ collections: [{ name: "default", access: "Public" }] }));
    expect((await library.api.send("DELETE", trashPath(second, "papers"))).status).toBe(204);
    expect(await library.stores(second)).toBe(false);

    await library.place.command("trash", "restore", "papers");
    expect((await library.api.get(path)).json).toEqual(before.json);
    expect([await library.shows("papers", first.urls[0]), await library.shows("papers", first.urls[1])]).toEqual([
      true,
      false,
    ]);
    expect((await (await library.user()).get("/tags?collection=papers&tag=politics")).text).toContain(first.urls[0]);

    await library.upload("papers", third);
    await trash(library.api, third, "papers");
    expect((await library.api.send("DELETE", `${path}?trash=true`)).status).toBe(204);
    expect(await listed(library.api)).toEqual(["papers", third.sha256]);
    expect((await library.api.send("DELETE", path)).status).toBe(204);
    expect(await listed(library.api)).toEqual(["papers", third.sha256]);
    expect((await library.api.send("DELETE", `${path}?erase=true`)).status).toBe(204);
    await library.until("the erasure", async () => !((await library.stores(first)) || (await library.stores(third))));
    expect((await library.api.send("DELETE", `${path}?trash=true`)).status).toBe(409);
    expect((await library.api.send("POST", "/api/v1/trash/papers/restore")).status).toBe(404);
  },
);

test("a mirror hides what is in the trash, keeps a collection's files, and shows them after the restore", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", first, second);
  await holder.addMirror("news", owner, { consent: { deletions: true, opening: true } });
  for (const { urls } of [first, second]) await holder.untilShown("news", urls[0]);

  await trash(owner.api, first, "news");
  await holder.untilShown("news", first.urls[0], false);
  await restore(owner.api, first, "news");
  await holder.untilShown("news", first.urls[0]);

  await owner.place.ask("collection-remove", { name: "news", trash: true });
  await holder.untilShown("news", second.urls[0], false);
  await owner.restart();
  expect(await holder.stores(second)).toBe(true);
  await owner.place.ask("trash-restore-collection", { collection: "news" });
  await holder.untilShown("news", second.urls[0]);

  await owner.place.ask("collection-remove", { name: "news", trash: true });
  await holder.untilShown("news", second.urls[0], false);
  await owner.place.ask("trash-erase-collection", { collection: "news" });
  await owner.until("the erasure", async () => !(await owner.stores(second)));
});

test("entries are erased after 30 days, but not within a week of a jump of the clock", async () => {
  await using node = await startTestNode();
  const { dataDir } = node;
  {
    await using api = new NodeArchive(node);
    await sendNodeCommand(dataDir, "collection-add", { name: "old", access: "Public" });
    for (const { bytes } of [first, third]) await api.upload(bytes);
    await api.upload(second.bytes, "old");
  }
  const command = async (...args: readonly string[]) => (await runCommandInProcess(...args, "--data", dataDir)).stdout;
  const stored = () => [first, second, third].map((file) => isOnVolume(dataDir, file));
  const pass = async (days: number) => {
    for (let left = days; left > 0; left -= 2) await world.skip(`${Math.min(left, 2)}d`);
  };
  await command("withdraw", first.sha256, "--trash");
  await command("collection", "remove", "old", "--trash");
  expect(await runCommandInProcess("trash", "restore", "default", "--data", dataDir)).toMatchObject({ exitCode: 1 });
  expect(await command("trash", "restore", "default", "--file", third.sha256)).toContain("needs no restore");
  expect(await command("trash", "erase", "old", "--dry-run")).toContain("erases what is in the trash");
  await pass(29.9);
  expect(stored()).toEqual([true, true, true]);
  await pass(0.2);
  await waitUntil("the erasure", () => stored().join() === "false,false,true", SOON);
  expect(await command("audit")).toContain("after 30 days");

  await command("withdraw", third.sha256, "--trash");
  await world.skip("60d");
  await pass(6);
  expect(await command("trash", "list")).toContain(third.sha256);
  expect(await command("status")).toContain("clock");
  await pass(2);
  await waitUntil("the erasure", () => !isOnVolume(dataDir, third), SOON);
});

test(
  "what was withdrawn elsewhere meanwhile stays hidden in a restored collection, and can be restored too",
  SYSTEM,
  async () => {
    await using cleanUp = new AsyncDisposableStack();
    const { library } = await MirrorArchive.startAll(cleanUp, "library");
    const { place, api } = library;
    await place.ask("collection-add", { name: "papers", access: "Public" });
    for (const name of ["default", "papers"]) await library.upload(name, first, second);
    await place.ask("collection-remove", { name: "papers", trash: true });
    expect((await api.withdraw(first.sha256)).headers["archive-still-in"]).toBe("papers");
    for (const address of [second.urls[0] ?? "", "http://example.org/never"])
      await place.ask("withdraw-page", { collection: "default", address, reason: "privacy" });

    await place.ask("trash-restore-collection", { collection: "papers" });
    const shown = () => Promise.all([first.urls[0], ...second.urls].map((url) => library.shows("papers", url)));
    expect(await shown()).toEqual([false, false, true]);
    expect((await output(library, "audit")).match(/while this one was deleted/g)).toHaveLength(2);
    await restore(api, first, "papers");
    expect(await shown()).toEqual([true, false, true]);
  },
);

test("a peer's requests reach the files and pages of collections and files in the trash", SYSTEM, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library, partner } = await MirrorArchive.startAll(cleanUp, "library", "partner");
  const { place, api } = library;
  await place.ask("collection-add", { name: "papers", access: "Public" });
  await library.upload("papers", first, second);
  await library.upload("default", third);
  await partner.upload("default", first);
  await place.ask("collection-remove", { name: "papers", trash: true });
  await trash(api, third);
  await partner.until("the library", async () =>
    (await partner.place.ask("peer-list", {})).some(({ state }) => state === "alive"),
  );
  const asking = { collection: "default", reason: "privacy", askPeers: true };
  await partner.place.ask("withdraw", { ...asking, hash: first.sha256, erase: true });
  for (const { urls } of [second, third])
    await partner.place.ask("withdraw-page", { ...asking, address: urls[0] ?? "" });
  const requests = () => place.ask("withdrawal-request-list", {});
  await library.until("the requests", async () => (await requests()).length === 3);
  for (const { request } of await requests())
    await place.ask("withdrawal-request-decide", { peer: request.from, id: request.id, decision: "accept" });
  expect(await library.stores(first)).toBe(false);

  await place.ask("trash-restore-collection", { collection: "papers" });
  await restore(api, third);
  expect(await Promise.all(second.urls.map((url) => library.shows("papers", url)))).toEqual([false, true]);
  expect(await Promise.all(third.urls.map((url) => library.shows("default", url)))).toEqual([false, true]);
});

test(
  "a collection that a rollback puts into the trash again is kept while its holder knows better",
  SYSTEM,
  async () => {
    await using cleanUp = new AsyncDisposableStack();
    const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
    const until = (what: string, condition: () => Promise<boolean>) => waitUntil(what, condition, SOON);
    await owner.place.ask("collection-add", { name: "news", access: "Public" });
    await owner.upload("news", first);
    await holder.addMirror("news", owner, { consent: { deletions: true, opening: true } });
    await until("the copy", () => holder.shows("news", first.urls[0]));
    await owner.place.ask("collection-remove", { name: "news", trash: true });
    await until("the closure", async () => !(await holder.shows("news", first.urls[0])));
    const rollBack = await owner.snapshot();
    await owner.place.ask("trash-restore-collection", { collection: "news" });
    await until("the opening", () => holder.shows("news", first.urls[0]));
    await rollBack();
    await world.pass("2m");
    for (let days = 0; days < 40; days += 2) await world.skip("2d");
    expect(await listed(owner.api)).toEqual(["news"]);
    expect(await output(owner, "status")).toContain("the trash of news is kept");
    expect([await owner.stores(first), await holder.stores(first)]).toEqual([true, true]);
  },
);

test("a file that no user has put into the trash is kept and reported until one decides", SYSTEM, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library } = await MirrorArchive.startAll(cleanUp, "library");
  await library.place.ask("collection-add", { name: "news", access: "Public" });
  for (const name of ["default", "news"]) await library.upload(name, first, second);
  await library.place.ask("collection-remove", { name: "news", trash: true });
  for (const { sha256 } of [first, second]) await library.api.withdraw(sha256);
  await library.place.ask("trash-restore-collection", { collection: "news" });
  await library.upload("news", second);
  await trash(library.api, second, "news");
  expect((await (await library.user()).get("/_trash")).text).toContain("kept until you decide");
  const [waiting] = (await library.place.ask("decision-list", {})).decisions;
  const restoring = { id: waiting?.id ?? "", choice: "restore" };
  expect(await (await library.user()).send("/manage", "/_decisions/review", restoring)).toBe(200);
  for (let days = 0; days < 32; days += 2) await world.skip("2d");
  await waitUntil("the erasure", async () => !(await library.stores(second)), SOON);
  await world.pass("1s");
  expect(await listed(library.api)).toEqual([first.sha256]);
  expect((await library.place.ask("status", {})).problems.map(({ code }) => code)).toContain("trash-unreviewed");
  await library.place.command("decision", "make", waiting?.id ?? "", "erase");
  expect(await listed(library.api)).toEqual([]);
});

test("an entry that a rollback brings back is kept for a week, which restarts do not prolong", SYSTEM, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library } = await MirrorArchive.startAll(cleanUp, "library");
  const pass = async (days: number) => {
    for (let left = days; left > 0; left -= 2) await world.skip(`${Math.min(left, 2)}d`);
  };
  await library.upload("default", first);
  await trash(library.api, first);
  await pass(26.9);
  const rollBack = await library.snapshot();
  await restore(library.api, first);
  await pass(2.8);
  await rollBack();
  await pass(4);
  expect(await listed(library.api)).toEqual([first.sha256]);
  expect(await output(library, "status")).toContain("nothing is erased");
  await library.restart();
  await pass(3.1);
  await waitUntil("the erasure", async () => !(await library.stores(first)), SOON);
});

test(
  "users are asked to review the trash after a rollback or a pause, and stopped time is no part of that week",
  SYSTEM,
  async () => {
    await using cleanUp = new AsyncDisposableStack();
    const { library } = await MirrorArchive.startAll(cleanUp, "library");
    const isAsked = async () => {
      await world.pass("1s");
      return (await output(library, "status")).includes("restore what you want to keep");
    };
    const pass = async (days: number) => {
      for (let left = days; left > 0; left -= 2) await world.skip(`${Math.min(left, 2)}d`);
    };
    await library.upload("default", first);
    await trash(library.api, first);
    await world.skip("0.1d");
    const rollBack = await library.snapshot();
    expect(await isAsked(), "after a restart").toBe(false);
    await restore(library.api, first);
    await rollBack();
    expect(await isAsked(), "in a copied folder").toBe(true);
    await pass(7.1);
    expect(await isAsked(), "a week later").toBe(false);

    // The snapshot of a volume looks like this.
    await library.restart(() => world.skip("0.2d"));
    expect(await isAsked(), "after a pause").toBe(true);
    await pass(6);
    await library.restart(() => world.skip("2d"));
    expect(await isAsked(), "with a day left").toBe(true);
    await pass(1.1);
    expect(await isAsked(), "after that day").toBe(false);
  },
);

test(
  "a rebuild keeps the trash, also what the journal has lost, and users are asked to review it",
  SYSTEM,
  async () => {
    await using cleanUp = new AsyncDisposableStack();
    const { library } = await MirrorArchive.startAll(cleanUp, "library");
    const { dataDir } = library.place;
    await library.upload("default", first);
    await trash(library.api, first);
    await world.skip("0.1d");
    await library.restart();
    await world.pass("1s");
    expect(await output(library, "status")).not.toContain("nothing is erased");
    await library.restart(async () => {
      const { journal, journalDigests } = dataFiles(dataDir);
      await writeFile(journalDigests, "");
      const lines = (await readFile(journal, "utf8")).split("\n");
      await writeFile(journal, lines.filter((line) => !line.includes(first.sha256)).join("\n"));
      const rebuild = (name: string) => runCommandInProcess("rebuild", "--data", dataDir, "--adopt", name);
      expect((await rebuild("trash.default")).stderr).toContain("no such collection");
      await rebuild("default");
    });
    expect([await library.api.hashes(), await listed(library.api)]).toEqual([[], [first.sha256]]);
    await world.pass("1s");
    expect(await output(library, "status")).toContain("restore what you want to keep");
  },
);

test("the later record of a mirror does not empty the trash of an owner that was rolled back", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", first, second);
  await holder.addMirror("news", owner);
  for (const { urls } of [first, second]) await holder.untilShown("news", urls[0]);
  await trash(owner.api, first, "news");
  await holder.untilShown("news", first.urls[0], false);
  const rollBack = await owner.snapshot();
  await owner.api.withdraw(second.sha256, "news");
  await holder.untilShown("news", second.urls[0], false);
  await rollBack();
  await owner.untilShown("news", second.urls[0], false);
  await restore(owner.api, first, "news");
});

test("a read replica hides and restores with its primary", SYSTEM, async () => {
  await using members = await archiveMembers(2, {}, { isInProcess: true });
  const [, replica] = members.places as [SyncNode, SyncNode];
  await using atPrimary = new NodeArchive(await members.startNewPrimary());
  await atPrimary.upload(first.bytes);
  await using api = new NodeArchive(await replica.start());
  const until = (count: number) =>
    waitUntil("the replica", async () => (await api.cdx(first.urls[0] ?? "")).length === count, SOON);
  await until(1);
  await trash(api, first);
  await until(0);
  expect(isOnVolume(replica.dataDir, first)).toBe(true);
  await restore(api, first);
  await until(1);
  await trash(api, first);
  expect((await api.send("DELETE", trashPath(first, "default"))).status).toBe(204);
  await waitUntil("the erasure at the replica", () => !isOnVolume(replica.dataDir, first), SOON);
});

test("a former primary hands over what it moved to the trash, restored and erased", SYSTEM, async () => {
  await using archive = await operatedArchive(2);
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [before, atReplica] = await Promise.all([zero.start(), one.start()]);
  const last = fileOf("last");
  for (const { bytes } of [first, second, third]) await before.upload(bytes);
  for (const file of [second, third]) await trash(before, file);
  await zero.place.ask("collection-add", { name: "news", access: "Public" });
  await before.upload(last.bytes, "news");
  await waitUntil("the replica", () => atReplica.state(last.sha256, "news"), SOON);
  await one.place.kill();
  await trash(before, first);
  await restore(before, second);
  await before.withdraw(third.sha256);
  await zero.place.ask("collection-remove", { name: "news", trash: true });
  await zero.place.kill();

  const api = await one.start();
  await archive.publish({ primary: { term: 1, state: "Starting", name: one.name, url: one.url } });
  await one.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
  await archive.publish({ primary: { term: 1, state: "Active", name: one.name, url: one.url } });
  await zero.start();
  expect([await api.hashes(), await listed(api)]).toEqual([[second.sha256], [first.sha256, "news"]]);
  await restore(api, first);
  await one.place.ask("trash-restore-collection", { collection: "news" });
  expect((await api.content(last.sha256, "news")).status).toBe(200);
});

test("a file that one primary has trashed and the other has added waits for a review", SYSTEM, async () => {
  await using archive = await operatedArchive(2);
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [before, atReplica] = await Promise.all([zero.start(), one.start()]);
  await before.upload(first.bytes);
  await waitUntil("the replica", () => atReplica.state(first.sha256), SOON);
  await one.place.kill();
  for (const { bytes } of [third, second]) await before.upload(bytes);
  await trash(before, second);
  await zero.place.kill();

  const api = await one.start();
  await archive.publish({ primary: { term: 1, state: "Starting", name: one.name, url: one.url } });
  await one.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
  await archive.publish({ primary: { term: 1, state: "Active", name: one.name, url: one.url } });
  await api.upload(second.bytes);
  await zero.start();
  expect([await api.hashes(), await listed(api)]).toEqual([[third.sha256, first.sha256], [second.sha256]]);
  expect((await one.place.ask("status", {})).problems.map(({ code }) => code)).toContain("trash-unreviewed");
});

test(
  "a former primary's upload waits for a review if it has expired in the trash of the promoted one",
  SYSTEM,
  async () => {
    await using archive = await operatedArchive(2);
    const [zero, one] = archive.members as [OperatedMember, OperatedMember];
    const [before, atReplica] = await Promise.all([zero.start(), one.start()]);
    await before.upload(first.bytes);
    await waitUntil("the replica", () => atReplica.state(first.sha256), SOON);
    await one.place.kill();
    for (const { bytes } of [third, second]) await before.upload(bytes);
    await zero.place.kill();

    const api = await one.start();
    await archive.publish({ primary: { term: 1, state: "Starting", name: one.name, url: one.url } });
    await one.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
    await archive.publish({ primary: { term: 1, state: "Active", name: one.name, url: one.url } });
    await api.upload(second.bytes);
    await trash(api, second);
    // After a jump of the clock, the trash waits for another week.
    await world.skip("31d");
    for (let hours = 0; hours < 8 * 24; hours += 1) await world.skip("1h");
    await waitUntil("the expiry", async () => (await listed(api)).length === 0, SOON);
    await zero.start();
    expect([await api.hashes(), await listed(api)]).toEqual([[third.sha256, first.sha256], [second.sha256]]);
    await restore(api, second);
    expect((await api.content(second.sha256)).status).toBe(200);
  },
);

test.each(["former", "promoted"])(
  "a former primary's new file survives if the %s one has trashed its collection",
  SYSTEM,
  async (who) => {
    await using archive = await operatedArchive(2);
    const [zero, one] = archive.members as [OperatedMember, OperatedMember];
    const [before, atReplica] = await Promise.all([zero.start(), one.start()]);
    await zero.place.ask("collection-add", { name: "news", access: "Public" });
    await before.upload(first.bytes, "news");
    await waitUntil("the replica", () => atReplica.state(first.sha256, "news"), SOON);
    await one.place.kill();
    await before.upload(second.bytes, "news");
    if (who === "former") await zero.place.ask("collection-remove", { name: "news", trash: true });
    await zero.place.kill();

    const api = await one.start();
    await archive.publish({ primary: { term: 1, state: "Starting", name: one.name, url: one.url } });
    await one.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
    await archive.publish({ primary: { term: 1, state: "Active", name: one.name, url: one.url } });
    if (who === "promoted") await one.place.ask("collection-remove", { name: "news", trash: true });
    const rejoined = zero.start();
    await (who === "former" ? rejoined : world.pass("10s"));
    await one.place.ask("trash-restore-collection", { collection: "news" });
    await rejoined;
    if (who === "former") await restore(api, second, "news");
    expect(await api.hashes("news")).toEqual([second.sha256, first.sha256]);
  },
);

test("an erasure from the trash wins over a restore, whichever of two primaries made it", SYSTEM, async () => {
  await using archive = await operatedArchive(2);
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [before, atReplica] = await Promise.all([zero.start(), one.start()]);
  for (const { bytes } of [first, second]) await before.upload(bytes);
  for (const file of [first, second]) await trash(before, file);
  const trashedMs = Date.now();
  await before.upload(third.bytes);
  await waitUntil("the replica", () => atReplica.state(third.sha256), SOON);
  await one.place.kill();
  await waitUntil("the next second", () => Date.now() > trashedMs + 1_000, SOON);
  expect((await before.send("DELETE", trashPath(first, "default"))).status).toBe(204);
  await restore(before, second);
  await zero.place.kill();

  const api = await one.start();
  await archive.publish({ primary: { term: 1, state: "Starting", name: one.name, url: one.url } });
  await one.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
  await archive.publish({ primary: { term: 1, state: "Active", name: one.name, url: one.url } });
  await restore(api, first);
  expect((await api.send("DELETE", trashPath(second, "default"))).status).toBe(204);
  await zero.start();
  expect([await api.hashes(), await listed(api)]).toEqual([[third.sha256], []]);
});

test(
  "the administrator of a collection learns that bytes remain, but not at which source of another one",
  SYSTEM,
  async () => {
    await using folder = await sourceFolder(first);
    await using node = await inPlaceNode({ sources: [folder.source], allowInBrowser: { folders: [folder.path] } });
    await waitUntil("the file", () => node.archive.state(first.sha256), SOON);
    await sendNodeCommand(node.dataDir, "collection-add", { name: "news", access: "Public" });
    await sendNodeCommand(node.dataDir, "source-add", { ...folder.source, name: "own", collection: "news" });
    await node.check("own");
    const grant = { name: "curator", role: "administrator", collection: "news", days: 1 } as const;
    const curator = node.archive.withToken(await sendNodeCommand(node.dataDir, "token-create", grant));
    const notes = async (api: NodeArchive, operation: string) => {
      const input = { collection: "news", hash: first.sha256 };
      const { json } = await api.send("POST", `${OPERATIONS_PATH}/${operation}${PREVIEW_SUFFIX}`, {
        ...input,
        ...(operation === "withdraw" && { erase: true }),
      });
      return (json as { result: { notes: unknown[] } }).result.notes;
    };
    expect.soft(await notes(curator, "withdraw")).toContainEqual({ code: "bytes-remain", subject: "own" });
    const { headers } = await curator.send("DELETE", `${pathOf(first, "news")}?trash=true`);
    expect.soft(headers["archive-remains-at"]).toBe("own");
    for (const operation of ["withdraw", "trash-erase-file"]) {
      expect.soft(await notes(curator, operation)).toContainEqual({ code: "bytes-remain", subject: "own" });
      expect.soft(await notes(node.archive, operation)).toContainEqual({ code: "bytes-remain", subject: "old" });
    }
  },
);

test("a source does not bring back a file that stays in place, and a restore reads it there again", async () => {
  await using folder = await sourceFolder(first);
  await using node = await inPlaceNode({ sources: [folder.source] });
  await waitUntil("the file", () => node.archive.state(first.sha256), SOON);
  await trash(node.archive, first);
  await node.restart();
  await node.check(folder.source.name);
  expect(await node.archive.hashes()).toEqual([]);
  await restore(node.archive, first);
  await node.check(folder.source.name);
  expect((await node.replay(first.urls[0] ?? "")).text).toContain(first.word);
  expect(await node.ownFiles()).toEqual([]);
});
