/**
 * The state of a collection at its owner, its holder and a substitute, and the problems that they report.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP, untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";

const name = GROUP;
const SLOW = { timeout: 180_000 };
const PAGE = `/_group?name=${GROUP}`;
const [first, second] = [sampleFile({ name: "first", pages: 2 }), sampleFile({ name: "second", pages: 1 })];

const untilSafety = (at: MirrorArchive, safety: object) => untilGroup(at, { collections: [{ safety }] });
/** The login link of the start expires while time is skipped. */
const pageAt = async (at: MirrorArchive, path: string) =>
  (await (await logIn({ ...at.node, loginLink: undefined })).get(path)).text;

async function codesAt(at: MirrorArchive): Promise<readonly string[]> {
  const { problems } = await at.place.ask("status", {});
  return problems.map(({ code }) => code).filter((code) => code !== "volume-low" && code !== "identity-not-exported");
}

async function safeGroup(cleanUp: AsyncDisposableStack, copies = 2) {
  const { owner, one, other } = await MirrorArchive.startApart(cleanUp, ["owner", "one", "other"]);
  const all = [owner, one, other] as const;
  await formGroup(all);
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", first);
  await owner.place.command("collection", "set", "news", "--group", GROUP, "--min-copies", String(copies));
  for (const archive of all) await untilSafety(archive, { state: "safe" });
  await world.pass("5s");
  const [holder, third] = (await one.stores(first)) ? [one, other] : [other, one];
  return { owner, holder, third, all, local: `news-${owner.id.slice(0, 8)}` };
}

async function lose(lost: MirrorArchive, at: MirrorArchive): Promise<void> {
  await untilMember(at, lost, { health: "away" });
  await world.pass("10s");
  await world.skip("8d");
  await untilMember(at, lost, { health: "lost" });
  await world.pass("30s");
}

test("uploads and takedowns are no problems, damage everywhere is, and what-if says what it covers", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder, all } = await safeGroup(cleanUp);
  const states = new Set<string | undefined>();
  const watch = async () => {
    for (let step = 0; step < 40; step += 1) {
      await world.pass("0.1s");
      for (const archive of all) {
        expect(await codesAt(archive)).toEqual([]);
        states.add((await archive.place.ask("group-show", { name })).collections[0]?.safety.state);
      }
    }
  };
  await owner.upload("news", second);
  await watch();
  await owner.place.ask("withdraw-page", { collection: "news", address: first.urls[0] ?? "", reason: "a request" });
  await watch();
  states.delete("unknown");
  expect(states).toEqual(new Set(["copying", "safe"]));

  await owner.place.ask("collection-add", { name: "elections", access: "Public" });
  await owner.upload("elections", sampleFile({ name: "vote", pages: 1 }));
  await world.pass("5s");
  expect(await pageAt(owner, PAGE)).toMatch(/1 collection would be lost.*or a current backup: elections/s);
  expect(await holder.place.ask("group-what-if", { name, member: owner.id })).not.toHaveProperty("outside");
  expect(await codesAt(owner)).toEqual([]);

  for (const { place } of [owner, holder])
    await writeFile(blobPath(dataFiles(place.dataDir).blobs, second.sha256), Buffer.alloc(second.bytes.length));
  await owner.place.ask("copies-verify", { collection: "news" });
  for (const archive of [owner, holder]) await untilSafety(archive, { state: "damaged" });
  await world.pass("30s");
  for (const archive of all) expect(await pageAt(archive, PAGE)).not.toContain("Copies are being made");
  expect(await codesAt(owner)).toEqual(["copies-too-few", "file-damaged"]);
  await owner.api.upload(second.bytes, "news");
  await untilSafety(owner, { state: expect.stringMatching(/copying|safe/) as unknown });
});

test("a takedown is a problem after an hour, until the holder confirms it or is removed", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await safeGroup(cleanUp);
  const takeDown = async (address = "") => {
    await holder.stop();
    await owner.place.ask("withdraw-page", { collection: "news", address, reason: "a request" });
    await untilSafety(owner, { state: "at-risk", cause: "unreachable", actor: { nodeId: holder.id } });
    await world.pass("5s");
    expect(await codesAt(owner)).not.toContain("takedown-unconfirmed");
    await world.skip("61m");
    await untilSafety(owner, { cause: "takedown-unconfirmed", actor: { nodeId: holder.id } });
    expect(await codesAt(owner)).toEqual(expect.arrayContaining(["takedown-unconfirmed", "copies-too-few"]));
  };
  await takeDown(first.urls[0]);
  await holder.start();
  await untilSafety(owner, { state: "safe" });
  await takeDown(first.urls[1]);
  await owner.place.ask("group-remove-member", { name, member: holder.id });
  await untilSafety(owner, { state: "safe" });
  expect(await codesAt(owner)).toEqual([]);
});

test("a lost owner confirms no rules, and is one item on the status page", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder, local } = await safeGroup(cleanUp, 3);
  await owner.stop();
  const stoppedMs = Date.now();
  await lose(owner, holder);
  expect(Date.parse((await holder.mirror(local)).confirmedAt ?? "")).toBeLessThan(stoppedMs + 1_000);
  expect((await holder.place.ask("copies-show", { collection: local })).summary.safety?.state).toBe("orphaned");
  const codes = await codesAt(holder);
  expect(codes).toEqual(expect.arrayContaining(["mirror-at-risk", "group-copies-too-few", "peer-unreachable"]));
  const page = (await pageAt(holder, "/state")).replaceAll(/<details class="related".*?<\/details>/gs, "");
  expect(codes.filter((code) => page.includes(`data-problem="${code}"`))).toEqual(["collection-orphaned"]);
  expect(page).toContain("Rebuild it with its key, or adopt its collections.");
  await owner.start();
  await untilSafety(holder, { state: "safe" });
});

test.for([true, false])("a deleted collection lacks neither copies nor space (trash: %s)", SLOW, async (trash) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder, all } = await safeGroup(cleanUp, 3);
  await owner.place.ask("collection-remove", { name: "news", trash, erase: !trash });
  for (const archive of all) await untilGroup(archive, { collections: [], space: { missing: 0 } });
  await owner.stop();
  await lose(owner, holder);
  await untilGroup(holder, { collections: [], space: { missing: 0 } });
  expect((await codesAt(holder)).filter((code) => /copies|risk|space|orphaned/.test(code))).toEqual([]);
});

test("copying that nobody watches is a problem after an hour without progress", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  const safety = async () => (await owner.place.ask("copies-show", { collection: "news" })).summary.safety;
  await owner.declare({ name: "news", copies: { minCopies: 2 } });
  await owner.upload("news", first);
  await holder.addMirror("news", owner);
  await owner.until("the copy", async () => (await safety())?.state === "safe");
  await holder.place.command("mirror", "set", "news", "--suspend", "true");
  await owner.upload("news", second);
  await world.pass("10s");
  await world.skip("50m");
  await world.pass("10s");
  expect(await safety()).toEqual({ state: "copying" });
  await world.skip("11m");
  await world.pass("10s");
  expect(await safety()).toEqual({ state: "at-risk", cause: "stalled" });
  expect(await codesAt(owner)).toEqual(["copies-too-few"]);
});

test("a backup makes a collection safe only while it has all files", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const destination = cleanUp.use(await simulatedBucket()).secrets.all;
  const { owner } = await MirrorArchive.startAll(cleanUp, "owner");
  const safety = async () => {
    await world.pass("5s");
    return (await owner.place.ask("copies-show", { collection: "news" })).summary.safety;
  };
  await owner.declare({ name: "news" });
  await owner.upload("news", first);
  expect(await safety()).toEqual({ state: "single-copy" });
  await owner.restart(() => owner.configure({ backup: { destination } }));
  await world.pass("20s");
  expect(await safety()).toEqual({ state: "safe", cause: "backup" });
  await owner.upload("news", second);
  expect(await safety()).toEqual({ state: "single-copy" });
  await owner.restart();
  expect(await safety()).toEqual({ state: "single-copy" });
  await owner.place.command("backup");
  expect(await safety()).toEqual({ state: "safe", cause: "backup" });
});

test("a target that cannot be reached is a warning, which the command lists under its cause", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await safeGroup(cleanUp, 3);
  await owner.place.command("collection", "set", "news", "--min-copies", "2", "--target-copies", "3");
  await holder.stop();
  await untilSafety(owner, { state: "at-risk", cause: "unreachable" });
  await world.pass("30s");
  expect((await codesAt(owner)).toSorted()).toEqual(["copies-below-target", "peer-unreachable"]);
  const { stdout } = await runCommandInProcess("status", "--data", owner.place.dataDir);
  expect(stdout).toMatch(/\[peer-unreachable]\n {2}same cause: .*\[copies-below-target]/);
});
