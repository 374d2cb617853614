/**
 * A read replica without room for a file does not show what the primary has restricted since.
 *
 * @module-tag system
 */
import { symlink } from "node:fs/promises";
import { expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../../../node/src/contract/config/config-schema.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { smallVolume } from "../../testkit/volumes/small-volume.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const MIB = 1024 ** 2;
const SOON = { deadlineMs: 60_000 };

test("a full replica serves until a restriction waits, and again when it has applied it", async () => {
  using volume = smallVolume(128 * MIB);
  await using members = await archiveMembers(2, { limits: { ...DEFAULT_LIMITS, reserveBytes: 16 * MIB } });
  const [primary, replica] = members.places as [SyncNode, SyncNode];
  await symlink(volume.path, replica.dataDir);
  const [first, second] = [sampleFile({ name: "first", pages: 1 }), sampleFile({ name: "second", pages: 1 })];
  const statusOf = async (url: string) => (await fetch(url, { method: "HEAD" })).status;
  const page = ({ urls } = first) => statusOf(`${replica.node.webUrl}/default/2020id_/${urls[0]}`);
  const probes = () => Promise.all(["healthz", "readyz"].map((path) => statusOf(`${replica.node.metricsUrl}/${path}`)));
  await using atPrimary = new NodeArchive(await members.startNewPrimary());
  await atPrimary.upload(first.bytes);
  await replica.start({ web: true });

  const free = await volume.fill(8 * MIB);
  await atPrimary.upload(second.bytes);
  await waitUntil("the replica to fail", () => replica.node.log().includes("cannot follow the primary"), SOON);
  expect([await page(), ...(await probes())]).toEqual([200, 200, 200]);

  await primary.command("withdraw-page", first.urls[0] ?? "", "--collection", "default", "--reason", "law");
  await waitUntil("the replica to close", async () => (await page()) === 503, SOON);
  await primary.kill();
  await replica.end();
  await replica.start({ web: true });
  expect([await page(), ...(await probes())]).toEqual([503, 200, 503]);

  await free();
  await primary.start();
  await waitUntil("the replica to open", async () => (await page(second)) === 200, SOON);
  expect([await page(), ...(await probes())]).toEqual([404, 200, 200]);
}, 300_000);
