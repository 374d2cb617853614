/**
 * The one-off decisions in a group that the operator manages. `kubectl archive` runs the commands in this way, with the
 * archive's token over its web port. The tests build on each other.
 *
 * @module-tag system
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ADMIN_PATHS } from "../../../node/src/contract/admin/admin-api.ts";
import { SETTINGS_VARIABLES } from "../../../node/src/contract/config/variables.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { SETTINGS_FILE } from "../../../node/src/contract/documents/settings-files.ts";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import type { AdminCollections } from "../../../node/src/contract/reports/collections-report.ts";
import type { AdminGroups } from "../../../node/src/contract/reports/groups-report.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { GROUP, joinGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const POLL = { timeout: 90_000, interval: 250 };
const [name, space] = [GROUP, 2 ** 30];
const cleanUp = new AsyncDisposableStack();
let founder: MirrorArchive;
let successor: MirrorArchive;
let pod: OperatedMember;
let archive: NodeArchive;
let tokenFile: string;

const report = async () => ((await pod.client.call(ADMIN_PATHS.groups)).json as AdminGroups).groups[0];
const run = (...args: string[]) =>
  runCommandInProcess("group", ...args, "--server", pod.webUrl, "--token-file", tokenFile);
const addressOf = ({ id, node }: MirrorArchive) => ({ nodeID: id, endpoints: [federationUrl(node.url)] });

beforeAll(async () => {
  ({ founder, successor } = await MirrorArchive.startApart(cleanUp, ["founder", "successor"]));
  await founder.place.ask("group-create", { name, space });
  await joinGroup(successor, founder, { space: 0 });
  const folder = cleanUp.use(await tempDir("settings")).path;
  const credentials = join(folder, "credentials");
  await mkdir(credentials);
  const environment = { [SETTINGS_VARIABLES.document]: folder, [SETTINGS_VARIABLES.credentials]: credentials };
  [pod] = cleanUp.use(await operatedArchive(1, {}, () => environment)).members as [OperatedMember];
  const groups = [{ name, space, joins: { ...addressOf(founder), group: name }, members: [addressOf(successor)] }];
  const collections = [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }];
  const entries = { collections, crawls: [], sources: [], notifications: [], roles: [], groups };
  const content = { uid: "first", entries, seedLists: {}, credentials: {} };
  const issue = { sequence: 1, issuedAt: "2026-11-24T00:00:00Z", digest: documentDigest(content) };
  await writeFile(join(folder, SETTINGS_FILE), JSON.stringify({ ...content, ...issue }));
  archive = await pod.start();
  tokenFile = join(folder, "token");
  await writeFile(tokenFile, pod.place.node.token);
  const members = [{ nodeID: pod.place.node.nodeId, endpoints: [federationUrl(pod.url) ?? ""] }];
  await founder.place.ask("group-save", { name, space, members });
  await untilMember(founder, { id: pod.place.node.nodeId }, { health: "connected", isApproved: true });
}, 240_000);
afterAll(() => cleanUp.disposeAsync());

test("an offered collection is reported, and accepted with a command", async () => {
  const file = sampleFile({ name: "news", pages: 1 });
  await founder.place.ask("collection-add", { name: "news", access: "Public" });
  await founder.upload("news", file);
  await founder.place.ask("collection-set", { name: "news", fields: { group: name, minCopies: "2" } });
  await founder.place.ask("group-hand-over", { name, collection: "news", member: pod.place.node.nodeId });
  await expect.poll(report, POLL).toMatchObject({ digest: expect.any(String) as unknown, offeredBy: [founder.id] });
  expect(await run("accept", name, `news-${founder.id.slice(0, 8)}`)).toMatchObject({ exitCode: 0 });
  await founder.untilMirror("news", { peer: pod.place.node.nodeId, state: "Following", files: 1 });
  expect(await archive.hashes("news")).toEqual([file.sha256]);
  expect((await report())?.offeredBy).toBeUndefined();
}, 180_000);

test("the operator learns which archives hold a collection", async () => {
  const holderIds = async () => {
    const { collections } = (await pod.client.call(ADMIN_PATHS.collections)).json as AdminCollections;
    return collections?.find((one) => one.name === "news")?.holderIds;
  };
  await expect.poll(holderIds, POLL).toEqual([founder.id, pod.place.node.nodeId].sort());
}, 180_000);

test("a successor of the lost coordinator is reported, and accepted with a command", async () => {
  await founder.stop();
  await untilMember(successor, founder, { health: "away" });
  await successor.place.ask("group-coordinator", { name, member: successor.id });
  await expect.poll(report, POLL).toMatchObject({ successors: [successor.id] });
  expect(await run("coordinator", name, successor.id)).toMatchObject({ exitCode: 0 });
  await pod.place.end();
  await pod.start();
  // Its entry still names the founder.
  await expect.poll(report, POLL).toMatchObject({ state: "Member", coordinator: successor.id, successors: [] });
}, 180_000);
