/**
 * The owner's rules reach every holder of its files, whatever that holder may still copy. The tests share three archives.
 *
 * @module-tag system
 * @module-tag gate
 */

import { afterAll, beforeAll, expect, test } from "vitest";
import type { CopyHolder } from "../../../node/src/contract/reports/copy-map.ts";
import type { MirrorSetting } from "../../../node/src/contract/settings/mirrors.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;
let other: MirrorArchive;

const sample = (name: string) => sampleFile({ name, pages: 3 });
const shown = (at: MirrorArchive, name: string, { urls }: SampleFile) =>
  Promise.all(urls.map((url) => at.shows(name, url)));
const pageText = async (at: MirrorArchive, path: string) => (await (await at.user()).get(path)).text;
const withdrawPage = (collection: string, address = "") =>
  owner.place.ask("withdraw-page", { collection, address, reason: "asked", tellReaders: true });
const accessAtOwner = async (name: string) =>
  (await owner.place.ask("collection-list", {})).find(({ key }) => key === name)?.value.access;

/** A public collection with one file, which `holder` mirrors. */
async function mirrored(name: string, setting: Partial<MirrorSetting> = {}) {
  const file = sample(name);
  const [first = "", second = "", third = ""] = file.urls;
  await owner.place.ask("collection-add", { name, access: "Public" });
  await owner.upload(name, file);
  await holder.addMirror(name, owner, setting);
  await holder.untilShown(name, first);
  return { file, first, second, third };
}

beforeAll(async () => {
  ({ owner, holder, other } = await MirrorArchive.startAll(cleanUp, "owner", "holder", "other"));
});
afterAll(() => cleanUp.disposeAsync());

test("a trusted mirror applies an exclusion, gets no file with hidden captures, and lifts it with consent", async () => {
  const { file, first } = await mirrored("town");
  await other.addMirror("town", owner, { indexOnly: true });
  await other.untilShown("town", first);
  const [hiding, plain] = [sample("hiding"), sample("plain")];
  await owner.saveCollection("town", { exclude: `${first}\n${hiding.urls[0]}` });
  await owner.upload("town", hiding, plain);
  for (const at of [holder, other]) {
    await at.untilShown("town", plain.urls[0]);
    expect(await shown(at, "town", file)).toEqual([false, true, true]);
  }
  await other.untilShown("town", hiding.urls[1]);
  await holder.until(
    "the refusal",
    async () => (await holder.place.ask("mirror-show", { name: "town" })).copying?.reason === "refused",
  );
  expect([await holder.stores(hiding), await other.shows("town", hiding.urls[0])]).toEqual([false, false]);
  await owner.untilHolder("town", holder, { role: "holder", state: "confirmed" });
  await owner.untilHolder("town", other, { role: "index-only", state: "confirmed" });
  expect((await owner.api.get("/api/v1/collections/town/holders")).json).toMatchObject({ needCustodian: { files: 2 } });

  await owner.saveCollection("town", { exclude: "" });
  await owner.untilHolder("town", holder, { state: "confirmed", pending: ["opening"] });
  expect(await pageText(owner, "/collection/holders?name=town")).toContain("consent pending: showing more");
  expect(await shown(holder, "town", file)).toEqual([false, true, true]);
  await holder.consent("town", await holder.untilPending("town", { kind: "opening" }));
  await owner.untilHolder("town", holder, { pending: [] });
  await holder.untilShown("town", hiding.urls[0]);
});

test("a mirror does not list the captures that are not fully searchable, because rules may hide them", async () => {
  const { file } = await mirrored("nested");
  const url = "https://deep.example.org/";
  const bytes = gzipEach([pageRecord(url, `<p>burrows${"<div>".repeat(9_000)}`)]);
  await owner.upload("nested", { ...file, bytes, sha256: sha256Of(bytes), urls: [url] });
  for (const at of [owner, holder]) {
    const search = () => at.api.get("/api/v1/search?q=burrows&scope=local");
    await at.until("the text", async () => (await search()).text.includes("too-deep"));
    expect((await pageText(at, "/_files?collection=nested")).includes(url)).toBe(at === owner);
  }
});

test("a mirror of some sites gets a withheld file when the exclusion is lifted", async () => {
  await mirrored("sites", { sites: ["example.org"], consent: { opening: true } });
  const [hiding, plain] = [sample("withheld"), sample("selected")];
  await owner.saveCollection("sites", { exclude: hiding.urls[0] ?? "" });
  await owner.upload("sites", hiding, plain);
  await holder.untilShown("sites", plain.urls[0]);
  expect(await holder.stores(hiding)).toBe(false);
  await owner.saveCollection("sites", { exclude: "" });
  await holder.untilShown("sites", hiding.urls[0]);
});

test("copies of a private collection count, and a new holder needs an admission", async () => {
  const { first, file } = await mirrored("letters");
  await owner.saveCollection("letters", { access: "Private" });
  await holder.untilShown("letters", first, false);
  await owner.until("the copy to count", async () => {
    const { holders } = (await owner.api.get("/api/v1/collections/letters/copies")).json as { holders: CopyHolder[] };
    return holders.some(({ nodeId, state }) => nodeId === holder.id && state === "current");
  });
  await expect(other.addMirror("letters", owner)).rejects.toThrow("must admit");
  expect((await owner.api.send("PUT", `/api/v1/collections/letters/holders/${"a".repeat(64)}`)).status).toBe(409);
  await owner.place.command("collection", "admit", "letters", other.id);
  await other.addMirror("letters", owner);
  await owner.untilHolder("letters", other, { role: "holder", state: "confirmed" });
  expect(await other.stores(file)).toBe(false);
  await other.untilMirror("letters", { state: "Following", message: expect.stringContaining("custodian") });

  await owner.saveCollection("letters", { access: "Public", embargo: "36500" });
  await other.until(
    "the refusal",
    async () => (await other.place.ask("mirror-show", { name: "letters" })).copying?.missingFiles === 1,
  );
  expect((await owner.place.ask("collection-holders", { name: "letters" })).needCustodian.files).toBe(1);
  expect(await other.stores(file)).toBe(false);
  const advice = async () =>
    (await runCommandInProcess("collection", "holders", "letters", "--data", owner.node.dataDir)).stdout;
  expect(await advice()).toContain("to name custodians");
  await owner.saveCollection("letters", { embargo: "36499", custodian: other.id });
  await other.until("the file", () => other.stores(file));
  await owner.place.command("collection", "set", "letters", "--custodian", other.id, "--custodian", holder.id);
  await owner.untilHolder("letters", holder, { role: "custodian" });
  expect(await advice()).not.toContain("to name custodians");
});

test("long lists and allow lists that replace each other hide only what one of them hides", async () => {
  const { file, first, second, third } = await mirrored("lists", { rules: { exclude: ["local.example"] } });
  const list = (url: string, length: number) =>
    Array.from({ length }, (_, at) => (at === 0 ? url : `${length}-${at}.example`)).join("\n");
  await owner.saveCollection("lists", { exclude: list(first, 100) });
  await holder.untilShown("lists", first, false);
  await owner.saveCollection("lists", { exclude: list(second, 1_000) });
  const change = await holder.untilPending("lists", { kind: "opening" });
  await holder.restart();
  expect(await shown(holder, "lists", file)).toEqual([false, false, true]);
  await holder.consent("lists", change);
  expect(await shown(holder, "lists", file)).toEqual([true, false, true]);
  await owner.saveCollection("lists", { exclude: "", rules: `exclude *\nallow ${second}\nallow ${third}` });
  await holder.untilPending("lists", { kind: "opening" });
  expect(await shown(holder, "lists", file)).toEqual([false, false, true]);
});

test("a removed mirror applies new restrictions, and its holder can decline a deletion", async () => {
  const { file, first, second } = await mirrored("kept", { consent: { deletions: true } });
  await holder.place.ask("mirror-remove", { name: "kept", files: "keep" });
  await withdrawPage("kept", first);
  await owner.saveCollection("kept", { exclude: second });
  await owner.untilHolder("kept", holder, { role: "removed", state: "confirmed" });
  expect(await shown(holder, "kept", file)).toEqual([false, false, true]);

  await owner.api.withdraw(file.sha256, "kept");
  const change = await holder.untilPending("kept", { kind: "deletions" });
  await holder.place.command("mirror", "decline", "kept", change.id);
  await owner.untilHolder("kept", holder, { pending: [], declined: ["deletions"] });
  expect(await pageText(holder, "/mirror?name=kept")).toContain("Declined changes");
  expect(await holder.stores(file)).toBe(true);
  await holder.consent("kept", change);
  expect(await holder.stores(file)).toBe(false);
});

test("a restored owner takes a later record, and stays closed where only its notice is left", async () => {
  const [known, lost] = [await mirrored("known"), await mirrored("lost")];
  const restore = await owner.snapshot();
  await owner.saveCollection("known", { exclude: known.first });
  await owner.place.ask("collection-set", { name: "lost", fields: { holders: [] } });
  await holder.untilShown("known", known.first, false);
  await owner.untilHolder("lost", holder, { role: "not-admitted", state: "closed" });
  await restore();
  await owner.untilShown("known", known.first, false);
  await owner.until(
    "one to open, and one to close",
    async () => (await accessAtOwner("known")) === "Public" && (await accessAtOwner("lost")) === "Private",
  );

  await owner.restart();
  await owner.saveCollection("lost", { exclude: lost.first });
  expect(await accessAtOwner("lost")).toBe("Private");
  expect(await pageText(owner, "/restore")).toContain("Reopen with the present settings");
  await owner.place.command("collection", "reopen", "lost");
  expect(await accessAtOwner("lost")).toBe("Public");
  await holder.untilPending("lost", { kind: "opening", to: { exclude: [lost.first] } });
});

test("a mirror stays open if its peer entry is missing only while the owner starts", async () => {
  const { file, first } = await mirrored("late");
  await owner.saveCollection("late", { exclude: first });
  await holder.untilShown("late", first, false);
  await owner.restart(() => owner.place.command("peer", "remove", holder.id));
  await holder.untilMirror("late", { state: "OwnerUnreachable", message: expect.stringContaining("add or approve") });
  await owner.place.addPeer(holder.place);
  await holder.untilMirror("late", { state: "Following", pending: [] });
  expect(await shown(holder, "late", file)).toEqual([false, true, true]);
});

test("a blocked holder closes at once, and a removed peer at the first withdrawal", async () => {
  const { file, first, second } = await mirrored("parted");
  await other.addMirror("parted", owner);
  await other.untilShown("parted", first);
  await owner.place.ask("peer-remove", { nodeId: other.id });
  await owner.place.ask("peer-block", { nodeId: holder.id });
  await holder.untilShown("parted", first, false);
  expect(await pageText(holder, "/mirror?name=parted")).not.toContain("up to date");
  await other.untilMirror("parted", { state: "OwnerUnreachable" });
  expect(await shown(other, "parted", file)).toEqual([true, true, true]);
  await withdrawPage("parted", first);
  await other.untilShown("parted", second, false);
  await owner.untilHolder("parted", other, { role: "not-admitted", state: "not-confirmed" });
  expect(await pageText(owner, `/collection/holders?name=parted&admitted=${other.id}`)).not.toContain("is admitted");

  await owner.place.ask("peer-unblock", { nodeId: holder.id });
  await owner.place.addPeer(holder.place);
  await holder.consent("parted", await holder.untilPending("parted", { kind: "opening" }));
  expect(await shown(holder, "parted", file)).toEqual([false, true, true]);
});
