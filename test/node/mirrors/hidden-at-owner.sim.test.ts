/**
 * An owner shows nothing of a collection that it hides, although its peers answer with their copies.
 *
 * @module-tag system
 * @module-tag gate
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { checkCoverage } from "../../testkit/clients/coverage-checks.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

/** More than a peer sends with their files and times. */
const PAGES = 40;
const SOON = { timeout: 120_000, interval: 2_000 };
const SHOWN = { total: PAGES, namesHost: true, statuses: [200, 200, 302] };
const HIDDEN = { total: 0, namesHost: false, statuses: [404, 404, 404] };

const cleanUp = new AsyncDisposableStack();
const unrelated = sampleFile({ name: "unrelated", pages: PAGES });
let owner: MirrorArchive;
let holder: MirrorArchive;

beforeAll(async () => {
  ({ owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder"));
  await holder.upload("default", unrelated);
});
afterAll(() => cleanUp.disposeAsync());

const hostOf = ({ urls }: SampleFile): string => new URL(urls[0] ?? "").host;

async function seen({ node, api }: MirrorArchive, file: SampleFile, by: "anyone" | "staff" = "anyone") {
  await using anonymous = nodeClient(node.url, { ca: node.caPem });
  const get = (path: string) => (by === "staff" ? api.get(path) : anonymous.call(path));
  const { json, text } = await get(`/api/v1/search?q=${file.word}&limit=5&timeout_ms=10000`);
  const { total, totalEstimate = total } = json as { readonly total: number; readonly totalEstimate?: number };
  const statuses: number[] = [];
  for (const path of ["/memento/20260102030405id_/", "/timemap/link/", "/timegate/"]) {
    statuses.push((await get(`${path}${file.urls[0]}`)).status);
  }
  return { total: totalEstimate, namesHost: text.includes(hostOf(file)), statuses };
}

async function expectHidden(file: SampleFile): Promise<void> {
  // Until then the owner may not ask the holder.
  await expect.poll(() => seen(owner, unrelated), SOON).toEqual(SHOWN);
  expect([await seen(owner, file), await seen(owner, file, "staff")]).toEqual([HIDDEN, HIDDEN]);
  expect((await owner.api.get(`/web/2026mp_/${file.urls[0]}`)).status).toBe(404);
  const { sites } = await checkCoverage(owner.node, `${hostOf(file)}\n${hostOf(unrelated)}`);
  expect((await sites("show=missing")).map(({ site }) => site)).toEqual([hostOf(file)]);
  expect(await seen(holder, file)).toEqual(SHOWN);
}

async function untilHolderAnswers({ word }: SampleFile): Promise<void> {
  const answer = async () => (await owner.api.get(`/api/v1/search?q=${word}&timeout_ms=10000`)).json;
  await expect
    .poll(answer, SOON)
    .toMatchObject({ peers: [{ status: expect.stringMatching(/^(ok|covered)$/) as unknown }] });
}

test("a collection that is no longer declared stays hidden after a restart, until it is declared again", async () => {
  const file = sampleFile({ name: "news", pages: PAGES });
  await owner.declare({ name: "news" });
  await owner.upload("news", file);
  // A mirror would close.
  await holder.upload("default", file);
  await untilHolderAnswers(file);
  expect(await seen(owner, file)).toEqual(SHOWN);

  await owner.undeclare("news");
  await expectHidden(file);
  await owner.restart();
  await expectHidden(file);
  await owner.declare({ name: "news" });
  expect(await seen(owner, file)).toEqual(SHOWN);
});

test("a collection in the trash or erased is hidden at a peer that does not follow its rules", async () => {
  const file = sampleFile({ name: "papers", pages: PAGES });
  await owner.place.ask("collection-add", { name: "papers", access: "Public" });
  await owner.upload("papers", file);
  await holder.upload("default", file);
  await untilHolderAnswers(file);

  await owner.place.ask("collection-remove", { name: "papers", trash: true });
  await expectHidden(file);
  await owner.place.ask("trash-erase-collection", { collection: "papers" });
  await owner.until("the file to be erased", async () => !(await owner.stores(file)));
  await expectHidden(file);
});

test("a policy copies the files of an undeclared collection only as far as its last rules allow", async () => {
  const [closed, open] = [sampleFile({ name: "closed", pages: 1 }), sampleFile({ name: "open", pages: 1 })];
  await owner.declare({ name: "closed", access: "Private" }, { name: "open" }, { name: "copies" });
  await holder.declare({ name: "copies" });
  await holder.upload("copies", closed, open);
  for (const [name, file] of Object.entries({ closed, open })) {
    await owner.upload(name, file);
    await owner.undeclare(name);
  }
  await owner.place.ask("policy-add", { name: "copies", include: ["copies"], intervalSeconds: 1 });
  await owner.untilShown("copies", open.urls[0]);
  await expect
    .poll(async () => JSON.stringify(await owner.place.ask("policy-list", {})), SOON)
    .toContain("access-wider");
  expect(await owner.shows("copies", closed.urls[0])).toBe(false);
});
