/** What a member of a group gets before it is approved, on every route of peers. */
import { afterAll, beforeAll, expect, test } from "vitest";
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { GROUP, untilGroup } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { type ScriptedPeer, scriptedPeer } from "../../testkit/federation/scripted-peer.ts";

const COLLECTIONS = [
  { name: "shared", group: GROUP },
  { name: "outside" },
  { name: "partners", group: GROUP, access: "Federation" },
  { name: "secret", group: GROUP, access: "Private" },
  { name: "redacted", group: GROUP, exclude: ["hidden.example.org"] },
] as const;
const fileOf = (name: string) => sampleFile({ name, pages: 1 });
const FILES = new Map(COLLECTIONS.map(({ name }) => [name, fileOf(name)]));
const cleanUp = new AsyncDisposableStack();
let member: ScriptedPeer;
beforeAll(async () => {
  member = cleanUp.use(await scriptedPeer());
});
afterAll(() => cleanUp.disposeAsync());

async function ownerWith(args: readonly string[]) {
  const { owner } = await MirrorArchive.startApart(cleanUp, ["owner"], args);
  await owner.configure({ groups: [{ name: GROUP, space: 0, members: [{ nodeID: member.nodeId }] }] });
  await untilGroup(owner, { members: [{}, { isApproved: true }] });
  await owner.place.ask("group-unapprove", { name: GROUP, member: member.nodeId });
  await owner.declare(...COLLECTIONS.map((one) => ({ ...one, exclude: "exclude" in one ? [...one.exclude] : [] })));
  for (const [name, file] of FILES) await owner.upload(name, file);
  const { body, connection } = await member.handshake(owner.node.url, owner.id);
  const headers = { authorization: `ASFP ${(body["session"] as { token: string }).token}` };
  const call = (path: string, sent?: object) =>
    sent === undefined ? connection.get(path, headers) : connection.post(path, sent, headers);
  const allowed = async (ask: (name: string, hash: string) => Promise<boolean>) => {
    const names: string[] = [];
    for (const [name, { sha256 }] of FILES) if (await ask(name, sha256)) names.push(name);
    return names;
  };
  const isOk = async (path: string, sent?: object) => (await call(path, sent)).status === 200;
  const copyable = async () => ({
    files: await allowed((_name, hash) => isOk(`/blob/${hash}`)),
    lists: await allowed((name) => isOk(`/sync/changes?collection=${name}`)),
    records: await allowed((name) => isOk(`/mirrors/record?owner=${owner.id}&collection=${name}`)),
    copies: await allowed(async (collection) => {
      const { text } = await call("/copies", { collections: [{ owner: owner.id, collection }] });
      return /"held"|"pending"/.test(text);
    }),
  });
  const searchable = () =>
    allowed(async (name) =>
      (await call(`/captures?audience=member&url=https://${name}.example.org/page/0`)).text.includes("timestamp"),
    );
  return { owner, call, copyable, searchable, connection: cleanUp.use(connection) };
}

const all = (...names: string[]) => ({ files: names, lists: names, records: names, copies: names });

test("a private archive gives it search, and the public collections of the group", async () => {
  const { owner, call, copyable, searchable } = await ownerWith([]);
  expect(await searchable()).toEqual(["shared", "outside", "redacted"]);
  expect(await copyable()).toEqual(all("shared"));
  expect((await call("/search", { query: "wordpartners", audience: "member" })).body).toMatchObject({ results: [] });
  expect((await call("/collections")).body).toMatchObject({ collections: [{ name: "shared" }] });
  expect((await call("/mirrors/offers")).body).toMatchObject({ offers: [{ collection: "shared" }] });
  const hash = FILES.get("shared")?.sha256;
  const refused = [
    ["/peers"],
    ["/peers", { peers: [] }],
    ["/probe", { node_id: owner.id }],
    ["/inventory"],
    ["/campaigns/offers"],
    [`/blob/${hash}/pieces`],
    [`/blob/${hash}/retain`, { until_days: 1 }],
  ] as const;
  for (const [path, sent] of refused) expect((await call(path, sent)).status, `${FEDERATION_PATH}${path}`).toBe(403);
  // Only a member that is placed with the collection may have it verified.
  expect((await call("/copies/verify", { owner: owner.id, collection: "shared" })).status).toBe(404);

  await owner.place.ask("group-approve", { name: GROUP, member: member.nodeId });
  expect(await searchable()).toContain("partners");
  expect((await call("/peers")).status).toBe(200);
  await owner.place.ask("peer-block", { nodeId: member.nodeId });
  expect((await member.handshake(owner.node.url, owner.id)).status).toBe(403);
});

test("a public archive gives it what it gives to anyone", async () => {
  const { copyable, searchable } = await ownerWith(["--trust", "Public"]);
  expect(await searchable()).toEqual(["shared", "outside", "redacted"]);
  expect(await copyable()).toEqual(all("shared", "outside"));
});
