/**
 * A restriction waits for the read replicas, and names those that lack it. The tests build on each other.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { createClient } from "../../../node/src/client/client.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { type NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { type OperatedArchive, type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { world } from "../../testkit/simulation/world.ts";

const HEADER = "archive-lacking-replicas";
const town = sampleFile({ name: "town", pages: 30 });
const [healthy, cutOff] = ["healthy", "cut"].map((name) => sampleFile({ name, pages: 1 })) as [
  typeof town,
  typeof town,
];
const erased = sampleFile({ name: "erased", pages: 2 });
const unused = [...town.urls];
/** The pages whose takedowns got no warning. */
const promised: string[] = [];

const cleanUp = new AsyncDisposableStack();
let archive: OperatedArchive;
let zero: OperatedMember;
let one: OperatedMember;
let two: OperatedMember;
let atZero: NodeArchive;
let atOne: NodeArchive;
let atTwo: NodeArchive;
let tokenId: string | undefined;
let members: string[];

async function takeDown(at: NodeArchive, address = unused.pop() ?? "") {
  const body = { address, reason: "asked" };
  const { status, headers, json } = await at.send("POST", "/api/v1/collections/default/withdrawn-pages", body);
  const { lackingReplicas } = json as { readonly lackingReplicas?: readonly string[] };
  expect([status, headers[HEADER]]).toEqual([200, lackingReplicas?.join(", ")]);
  if (lackingReplicas === undefined) promised.push(address);
  return { address, lackingReplicas };
}

/** In simulated time. */
async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return Math.floor((performance.now() - startMs) / 1_000);
}

beforeAll(async () => {
  archive = cleanUp.use(await operatedArchive(3));
  [zero, one, two] = archive.members as [OperatedMember, OperatedMember, OperatedMember];
  members = archive.members.map(({ name }) => name);
  await archive.publish({ members });
  [atZero, atOne] = await Promise.all([zero.start(), one.start()]);
  for (const { bytes } of [town, healthy, cutOff, erased]) await atZero.upload(bytes);
  await zero.place.ask("collection-add", { name: "other", access: "Public" });
  await zero.place.ask("token-create", { name: "visitor", role: "reader", days: 1 });
  tokenId = (await zero.place.ask("token-list", {}))[0]?.id;
});
afterAll(() => cleanUp.disposeAsync());

test("a replica that the primary has never heard from lacks a takedown", async () => {
  expect((await takeDown(atZero)).lackingReplicas).toEqual([two.name]);
  atTwo = await two.start();
});

test("with healthy replicas, a restriction is in force everywhere when it is acknowledged", async () => {
  const seconds = await secondsOf(async () => {
    for (const at of [atZero, atOne, atTwo]) {
      const { address, lackingReplicas } = await takeDown(at);
      expect([lackingReplicas, await atOne.cdx(address), await atTwo.cdx(address)]).toEqual([undefined, [], []]);
    }
  });
  expect(seconds).toBeLessThan(2);
  const { status, headers } = await atZero.withdraw(healthy.sha256);
  expect([status, headers[HEADER], await atTwo.cdx(healthy.urls[0] ?? "")]).toEqual([204, undefined, []]);
});

test("a slow replica is waited for", async () => {
  const wake = world.freeze(two.place);
  const response = takeDown(atZero);
  await world.pass("3s");
  wake();
  const { address, lackingReplicas } = await response;
  expect([lackingReplicas, await atTwo.cdx(address)]).toEqual([undefined, []]);
});

test.each([
  ["collection-set", () => ({ name: "other", access: "Private" })],
  ["token-revoke", () => ({ id: tokenId })],
  ["peer-block", () => ({ nodeId: "ab".repeat(32) })],
  ["collection-remove", () => ({ name: "other", trash: true })],
  ["erase-page", () => ({ collection: "default", address: erased.urls[0], reason: "asked" })],
])("%s waits too", async (name, input) => {
  const client = createClient({ server: one.webUrl, token: one.place.node.token, allowHttp: true });
  const lacking: string[] = [];
  const wake = world.freeze(two.place);
  await client.call(name, input(), { onLackingReplicas: (names) => lacking.push(...names) }).finally(wake);
  expect(lacking).toEqual([two.name]);
  await world.pass("1s");
});

test("a change that restricts nothing does not wait for a cut-off replica", async () => {
  world.partition([zero.place, one.place], [two.place]);
  const { status, headers } = await atZero.send("POST", "/api/v1/operations/appearance-set", {
    fields: { name: "Town" },
  });
  expect([status, headers[HEADER]]).toEqual([200, undefined]);
});

test("takedowns apply at once, name a cut-off replica, and wait for it only once", async () => {
  const address = unused.pop() ?? "";
  const seconds = await secondsOf(async () => {
    const first = takeDown(atZero, address);
    await world.pass("1s");
    expect(await atZero.cdx(address)).toEqual([]);
    expect((await first).lackingReplicas).toEqual([two.name]);
    for (let more = 0; more < 5; more++) expect((await takeDown(atOne)).lackingReplicas).toEqual([two.name]);
  });
  expect(seconds).toBeGreaterThanOrEqual(5);
  expect(seconds).toBeLessThan(10);
  expect(await atTwo.cdx(address)).toHaveLength(1);
});

test("a response without a body warns too, also if a repeated request stores nothing", async () => {
  for (const at of [atZero, atOne]) {
    const { status, headers } = await at.withdraw(cutOff.sha256);
    expect([status, headers[HEADER]]).toEqual([204, two.name]);
  }
});

test("commands warn, in any pod and through the API", async () => {
  const token = ["--token-file", `${archive.keys}/../access/token`];
  const targets = [
    ["--data", zero.place.dataDir],
    ["--data", one.place.dataDir],
    ["--server", one.webUrl, ...token],
  ];
  for (const target of targets) {
    const command = ["withdraw-page", unused.pop() ?? "", "--reason", "asked", "--json", ...target];
    const { exitCode, stdout, stderr } = await runNodeCommand(...command);
    expect(stderr).toMatch(/warning: .* read replicas .*: library-2\./);
    expect([exitCode, JSON.parse(stdout)]).toMatchObject([0, { lackingReplicas: [two.name] }]);
  }
});

test("a form still redirects, and the next page warns once", async () => {
  const user = await logIn({ ...one.place.node, webUrl: one.webUrl });
  const form = /name="form" value="([^"]+)"/.exec((await user.get("/collection")).text)?.[1] ?? "";
  const sent = await fetch(`${one.webUrl}/withdraw-page`, {
    method: "POST",
    redirect: "manual",
    headers: { cookie: user.cookie, origin: one.webUrl, "sec-fetch-site": "same-origin" },
    body: new URLSearchParams({ form, collection: "default", address: unused.pop() ?? "", reason: "asked" }),
  });
  expect(sent.status).toBe(303);
  const cookie = `${user.cookie}; ${sent.headers.get("set-cookie")?.split(";")[0]}`;
  const next = await fetch(`${one.webUrl}${sent.headers.get("location")}`, { headers: { cookie } });
  expect(await next.text()).toMatch(/role="alert">Your change applies, [^<]*: library-2\./);
  expect(next.headers.get("set-cookie")).toMatch(/^archive-lacking-replicas=;.*Max-Age=0/);
});

test("the warnings end when the replica is back, and return while it restarts", async () => {
  world.heal();
  await world.pass("2m");
  expect((await takeDown(atZero)).lackingReplicas).toBeUndefined();
  await two.place.kill();
  const { address, lackingReplicas } = await takeDown(atZero);
  expect(lackingReplicas).toEqual([two.name]);
  atTwo = await two.start();
  expect(await atTwo.cdx(address)).toEqual([]);
  // The primary learns that from the replica's next request.
  await world.pass("1s");
  expect((await takeDown(atZero)).lackingReplicas).toBeUndefined();
});

test("every takedown without a warning holds at a replica that is killed at once and promoted", async () => {
  expect((await takeDown(atZero)).lackingReplicas).toBeUndefined();
  await two.place.kill();
  const warned = await takeDown(atZero);
  await Promise.all([zero.place.kill(), one.place.kill()]);
  await archive.publish({ members, primary: { term: 1, state: "Active", name: two.name, url: two.url } });
  atTwo = await two.start();
  expect(promised).toHaveLength(7);
  for (const address of promised) expect(await atTwo.cdx(address)).toEqual([]);
  expect([warned.lackingReplicas, (await atTwo.cdx(warned.address)).length]).toEqual([[two.name], 1]);
  expect((await takeDown(atTwo, warned.address)).lackingReplicas).toEqual([zero.name, one.name]);
});
