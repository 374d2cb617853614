/** The copy map of two archives in the API, pages, commands, metrics and reports. */
import { appendFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { CopyMap, CopyState } from "../../../node/src/contract/reports/copy-map.ts";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };
const COPIES = "/api/v1/collections/default/copies";
const PAGE = "/copies?collection=default";
const POLICY = { name: "shared", include: ["default"], intervalSeconds: 300, replication: { minCopies: 2 } };
const file = sampleFile({ name: "minutes", pages: 1 });
const open = new AsyncDisposableStack();
let owner: TestNode;
let holder: TestNode;
let person: LoggedIn;

const call = (path: string, method = "GET", token = owner.token) =>
  fetch(`${owner.webUrl}${path}`, { method, headers: token === "" ? {} : { authorization: `Bearer ${token}` } });
const run = (...args: readonly string[]) => runCommandInProcess("copies", ...args, "--data", owner.dataDir);
const metrics = async () => (await fetch(`${owner.metricsUrl}/metrics`)).text();
const mapIn = (state: CopyState) =>
  waitUntil(
    `the state ${state}`,
    async () => {
      const map = (await (await call(COPIES)).json()) as CopyMap;
      return map.summary.state === state && map.summary.files === 1 ? map : undefined;
    },
    SOON,
  );

beforeAll(async () => {
  const start = async (metrics: boolean) => open.use(await startTestNode({ metrics }));
  [owner, holder] = await Promise.all([start(true), start(false)]);
  person = await logIn(owner);
  await open.use(new NodeArchive(owner)).upload(file.bytes, "default", "?filename=minutes.warc.gz");
  await sendNodeCommand(owner.dataDir, "policy-add", POLICY);
});
afterAll(() => open.disposeAsync());

test("an owner without holders is told everywhere that it cannot reach two copies", async () => {
  expect((await mapIn("Unattainable")).summary).toMatchObject({ minCopies: 2, fewestCopies: 1, filesAtRisk: 1 });
  expect(await (await call(`${COPIES}/files`)).json()).toMatchObject({
    files: [{ hash: file.sha256, filename: "minutes.warc.gz", verifiedBy: [owner.nodeId] }],
  });
  const finding = "2 copies are wanted, but only 1 archive keeps this collection.";
  await waitUntil("the status page", async () => (await person.get("/state")).text.includes(finding), SOON);
  expect((await person.get(PAGE)).text).toContain("minutes.warc.gz");
  expect((await person.get("/copies")).text).toContain('<span class="mark attention">At risk');
  expect((await person.get("/default/")).text).toContain(`href="${PAGE}"`);
  expect(await metrics()).toContain('archivestream_node_collection_copies_unreachable{collection="default"} 1');
  expect((await run()).stdout).toMatch(/^default +Unattainable +1 /m);
  expect((await run("default", "--at-risk")).stdout).toContain(file.sha256);
});

test("the map is for the administrators of the collection", async () => {
  const reader = await sendNodeCommand(owner.dataDir, "token-create", { name: "r", role: "contributor", days: 1 });
  const requests = [
    ["/api/v1/copies"],
    [COPIES],
    [`${COPIES}/files`],
    [`${COPIES}/report`],
    [`${COPIES}/verification`, "POST"],
  ];
  for (const [path = "", method] of requests) {
    const statuses = [(await call(path, method, "")).status, (await call(path, method, reader)).status];
    expect(statuses, path).toEqual([401, 403]);
  }
  expect((await call("/api/v1/collections/unknown/copies")).status).toBe(404);
  expect(await run("unknown")).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("no collection") as unknown,
  });
});

test("a second archive makes the copies enough, and verifies its copy on request", async () => {
  await addPeer(owner, holder);
  await addPeer(holder, owner);
  await sendNodeCommand(holder.dataDir, "policy-add", POLICY);
  expect((await mapIn("Enough")).verified).toEqual([{ copies: 2, files: 1, bytes: file.bytes.length }]);
  const verified = await run("verify", "default");
  expect(verified).toMatchObject({ exitCode: 0 });
  expect(verified.stdout.match(/done +1 of 1 +0/g)).toHaveLength(2);
  expect((await person.get(PAGE)).text).toContain("Every file has at least 2 verified copies.");
  expect(await person.send(PAGE, "/copies", { collection: "default" })).toBe(303);
  expect((await person.get("/changes")).text).toContain("Verification of copies started");
  expect(await (await call(`${COPIES}/verification`, "POST")).json()).toHaveProperty("accepted");
});

test("reports of the command and the API are checked offline", async () => {
  await using reports = await tempDir("reports");
  const [csv, html] = [join(reports.path, "report.csv"), join(reports.path, "report.html")];
  expect(await run("report", "default", "--output", csv)).toMatchObject({ exitCode: 0 });
  expect(await readFile(csv, "utf8")).toMatch(
    new RegExp(`"${file.sha256}","\\d+","2","no",""(,"verified","2[^"]+Z"){2}\r`),
  );
  await writeFile(html, await (await call(`${COPIES}/report`)).bytes());
  const check = async (path: string, nodeId: string) =>
    (await runCommandInProcess("copies", "check-report", path, "--node-id", nodeId)).exitCode;
  for (const path of [csv, html]) {
    expect([await check(path, owner.nodeId), await check(path, holder.nodeId)]).toEqual([0, 1]);
    await appendFile(path, "All is well\n");
    expect(await check(path, owner.nodeId)).toBe(1);
  }
});
