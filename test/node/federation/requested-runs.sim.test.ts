/** A requested run starts at once whatever the schedule is, and is made once. */
import { createHash } from "node:crypto";
import type { ServerResponse } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  eventually,
  holder,
  oneFileListing,
  PEER,
  type Puller,
  puller,
  scriptedServer,
  stopArchives,
} from "../../testkit/components/pulling-archive.ts";

const YEARLY = { name: "copies", schedule: "0 0 29 2 *", request: "1" };

afterEach(stopArchives);

async function source(): Promise<string> {
  const { archive, url } = await holder();
  await storeFile(archive, "default", sampleFile({ name: "news", pages: 1 }).bytes);
  return url;
}

const answered = ({ sync }: Puller) => eventually("the result", () => sync.runs().find(({ requested }) => requested));

test("it copies the files, and a restart keeps its result and its time without another run", async () => {
  const url = await source();
  const first = await puller({ address: () => url, policies: [YEARLY] });
  const runs = await answered(first);
  expect(await first.sync.list()).toMatchObject([{ held: 1, missing: [] }]);
  expect(runs.requested).toEqual({ request: "1", failures: [] });
  const seconds = Date.parse(runs.peers[0]?.lastSuccess ?? "") / 1_000;
  const second = await first.again();
  expect(await answered(second)).toEqual(runs);
  await delay(2_000);
  expect(second.calls.made).toEqual([]);
  expect(await second.registry.metrics()).toContain(
    `archivestream_sync_last_success_timestamp_seconds{policy="copies",peer="${PEER}"} ${seconds}`,
  );
});

test.each(["holder-offline", "window-closed", "too-large"])("it ends with %s, and is no success", async (reason) => {
  const url = reason === "holder-offline" ? undefined : await source();
  const hour = (later: number) => `${new Date(Date.now() + later * 3_600_000).toISOString().slice(11, 13)}:00`;
  const policy = {
    ...YEARLY,
    ...(reason === "window-closed" && { windows: [{ start: hour(3), end: hour(4) }] }),
  };
  const limits = reason === "too-large" ? { uploadBytes: 1 } : {};
  const { requested, peers } = await answered(await puller({ address: () => url, policies: [policy], limits }));
  expect(requested?.failures).toEqual([{ peer: PEER, collection: "default", reason }]);
  expect(peers).toEqual([{ peer: PEER }]);
});

test("files that the policy skips leave a success", async () => {
  const url = await source();
  const node = await puller({ address: () => url, policies: [{ ...YEARLY, maxItemBytes: 1 }] });
  const { requested, peers } = await answered(node);
  expect([requested?.failures, peers[0]?.lastSuccess]).toEqual([[], expect.any(String)]);
  expect(await node.sync.list()).toMatchObject([{ missing: [{ reason: "too-large" }] }]);
});

test("a peer with only the original protocol has no list, and is not behind", async () => {
  const url = await scriptedServer((_path, response) => response.writeHead(404).end());
  const { requested, peers } = await answered(await puller({ address: () => url, policies: [YEARLY] }));
  expect(requested?.failures).toEqual([{ peer: PEER, collection: "default", reason: "no-list" }]);
  expect(peers[0]?.lastSuccess).toBeDefined();
});

test("a request lets a transfer finish, and then reads the list again", async () => {
  const { bytes } = sampleFile({ name: "news", pages: 1 });
  const responses: ServerResponse[] = [];
  const hash = createHash("sha256").update(bytes).digest("hex");
  const url = await oneFileListing(hash, bytes.length, (response) => responses.push(response));
  const node = await puller({ address: () => url, policies: [YEARLY] });
  const transfer = await eventually("the transfer", () => responses[0]);
  node.setPolicies({ ...YEARLY, request: "2" });
  await delay(2_000);
  const before = node.calls.made.length;
  transfer.writeHead(200, { "content-length": bytes.length }).end(bytes);
  expect((await answered(node)).requested).toEqual({ request: "2", failures: [] });
  expect(responses).toHaveLength(1);
  expect(JSON.stringify(node.calls.made.slice(before))).toContain("/sync/changes");
});

test("an earlier failure is not the result of a request", async () => {
  const url = await source();
  let isOnline = false;
  const node = await puller({ address: () => (isOnline ? url : undefined), policies: [YEARLY] });
  await answered(node);
  await delay(2_000);
  isOnline = true;
  node.setPolicies({ ...YEARLY, request: "2" });
  const second = () => node.sync.runs().find(({ requested }) => requested?.request === "2");
  expect((await eventually("the result", second)).requested?.failures).toEqual([]);
});
