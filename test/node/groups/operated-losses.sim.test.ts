/**
 * Four archives of one FederationGroup go through a deletion, a rebuild and a loss. The tests build on each other.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { OperatedGroup } from "../../testkit/operator/operated-group.ts";
import { world } from "../../testkit/simulation/world.ts";

const POLL = { timeout: 60_000, interval: 2_000 };
const STAYING = ["library", "museum", "city"];
const ALL = [...STAYING, "town"];
const cleanUp = new AsyncDisposableStack();
const group = new OperatedGroup();
const fileOf = (name: string) => sampleFile({ name, pages: 1 });
const [maps, news, diaries] = [fileOf("maps"), fileOf("news"), fileOf("diaries")];

const kept = { group: "heritage", copies: { minCopies: 3 } };
const DECLARED = {
  library: [{ name: "maps", ...kept }],
  town: [
    { name: "news", ...kept },
    { name: "diaries", access: "Private", ...kept },
  ],
};

function apply(names: readonly string[], declared: Partial<typeof DECLARED> = DECLARED): Promise<void> {
  const members = names.slice(1).map((name) => ({ nodeRef: { name }, space: "1Gi" }));
  return group.apply({ nodeRef: { name: "library" }, space: "1Gi", gracePeriod: "1h", members }, declared);
}

/** How many archives show the file in their mirror of a collection. */
async function mirrorsShowing(names: readonly string[], owner: string, collection: string, { urls }: SampleFile) {
  const path = `/${collection}-${group.pod(owner).id.slice(0, 8)}/cdx?url=${encodeURIComponent(urls[0] ?? "")}`;
  const responses = await Promise.all(names.map((name) => group.pod(name).api.get(path)));
  return responses.filter(({ status, text }) => status === 200 && text.includes("text/html")).length;
}

async function untilHealthy(names: readonly string[]): Promise<void> {
  for (const name of names) {
    const { place } = group.pod(name);
    const faults = async () => [
      ...Object.values(await group.conditions(name)).filter(
        (one) => one.status !== "True" || one.type === "DecisionPending",
      ),
      ...(await place.ask("status", {})).problems.filter(({ code }) => !/^(identity-not-exported|backup)/.test(code)),
    ];
    const isComplete = async () => {
      const view = await place.ask("group-show", { name: "heritage" });
      expect(view.collections, `${name}: ${JSON.stringify(view)}`).toHaveLength(3);
      return true;
    };
    await expect.poll(isComplete, POLL).toBe(true);
    await expect.poll(faults, { ...POLL, message: name }).toEqual([]);
  }
}

/** Runs the command in the message of the condition, which must cover both lost collections. */
async function decide(name: string, reason: string): Promise<void> {
  const pending = async () => (await group.conditions(name))["DecisionPending"];
  await expect.poll(pending, POLL).toMatchObject({ reason });
  const { lostMembers } = await group.pod(name).place.ask("group-show", { name: "heritage" });
  const adopters = reason === "OwnerLost" ? [] : [group.pod("museum").id];
  expect(lostMembers, name).toMatchObject([{ collections: [{ adopters }, { adopters }] }]);
  await group.run(/run: ([^;]+)/.exec((await pending())?.message ?? "")?.[1] ?? "");
}

beforeAll(async () => {
  for (const name of ALL) await group.create(cleanUp, name);
  await apply(ALL);
  await world.pass("10s");
  await group.pod("library").api.upload(maps.bytes, "maps");
  await group.pod("town").api.upload(news.bytes, "news");
  await group.pod("town").api.upload(diaries.bytes, "diaries");
  await expect.poll(() => mirrorsShowing(ALL, "library", "maps", maps), POLL).toBe(2);
  await untilHealthy(ALL);
}, 240_000);
afterAll(() => cleanUp.disposeAsync());

test("a deletion is undone without a step at the holders", async () => {
  await group.run(`withdraw library ${maps.sha256} --collection maps --trash`);
  await expect.poll(() => mirrorsShowing(ALL, "library", "maps", maps), POLL).toBe(0);
  await group.run(`trash library restore maps --file ${maps.sha256}`);
  await expect.poll(() => mirrorsShowing(ALL, "library", "maps", maps), POLL).toBe(2);
  // A declared collection is deleted by removing it from the manifest.
  await apply(ALL, { town: DECLARED.town });
  await world.pass("10s");
  await apply(ALL);
  await world.pass("10s");
  await expect.poll(() => mirrorsShowing(ALL, "library", "maps", maps), POLL).toBe(2);
  await untilHealthy(ALL);
}, 180_000);

test("the founder is rebuilt from its key and the manifests", async () => {
  const library = group.pod("library");
  const view = () => library.place.ask("group-show", { name: "heritage" });
  const { id } = await view();
  await library.place.end();
  await rm(library.place.dataDir, { recursive: true });
  library.api = await library.start();
  await expect.poll(() => library.api.hashes("maps"), POLL).toEqual([maps.sha256]);
  await expect.poll(view, POLL).toMatchObject({ id, coordinator: library.id });
  const later = fileOf("later");
  await library.api.upload(later.bytes, "maps");
  await expect.poll(() => mirrorsShowing(ALL, "library", "maps", later), POLL).toBe(2);
  await untilHealthy(ALL);
}, 180_000);

test("a lost member takes one command at each archive, and its removal from the manifest", async () => {
  await group.pod("town").place.end();
  await world.pass("2m");
  await world.skip("2h");
  await decide("museum", "OwnerLost");
  for (const name of ["library", "city"]) await decide(name, "AdoptionUnconfirmed");
  await apply(STAYING);
  await untilHealthy(STAYING);
  expect(await mirrorsShowing(["library", "city"], "town", "news", news)).toBe(2);
  const { collections } = await group.pod("museum").place.ask("group-show", { name: "heritage" });
  const adopted = collections.find(({ local }) => local?.startsWith("news"))?.local;
  await group.run(`withdraw-page museum ${news.urls[0]} --collection ${adopted} --reason order`);
  await expect.poll(() => mirrorsShowing(STAYING, "town", "news", news), POLL).toBe(0);
}, 180_000);

test("a founder without collections is told how to return to its group", async () => {
  await using pods = new AsyncDisposableStack();
  const pair = new OperatedGroup();
  for (const name of ["hub", "annex"]) await pair.create(pods, name);
  const members = [{ nodeRef: { name: "annex" }, space: "1Gi" }];
  await pair.apply({ nodeRef: { name: "hub" }, space: "1Gi", members }, {});
  const condition = async () => (await pair.conditions("hub", ["annex"]))["MembersReady"];
  await expect.poll(condition, POLL).toMatchObject({ status: "True" });
  const hub = pair.pod("hub");
  await hub.place.end();
  await rm(hub.place.dataDir, { recursive: true });
  await hub.start();
  await expect.poll(condition, POLL).toMatchObject({ reason: "RejoinNeeded" });
  const command = "kubectl archive collection hub restore";
  expect((await condition())?.message).toContain(`run: ${command} https://annex.archives.svc:8443`);
  await pair.run(`${command} ${pair.pod("annex").url}`);
  await expect.poll(condition, POLL).toMatchObject({ status: "True" });
}, 180_000);
