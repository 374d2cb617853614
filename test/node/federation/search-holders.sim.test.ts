/**
 * Real nodes: a reader's archive asks only one of an owner and its mirror, and says so.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 180_000, everyMs: 500 };

test("one holder answers for the other, until it fails", { tags: "full", timeout: 400_000 }, async () => {
  await using open = new AsyncDisposableStack();
  const start = async () => open.use(await startArchiveNode());
  const nodes = await Promise.all([start(), start(), start()]);
  const [owner, mirror, reader] = nodes;
  const file = sampleFile({ name: "minutes", pages: 2 });
  await open.use(new NodeArchive(owner)).upload(file.bytes);
  for (const one of nodes) for (const other of nodes) if (one !== other) await addPeer(one, other);
  const options = ["--peer", owner.nodeId, "--collection", "default", "--data", mirror.dataDir];
  await waitUntil(
    "the mirror",
    async () => (await runCommandInProcess("mirror", "add", "kept", ...options)).exitCode === 0,
    SOON,
  );

  const atReader = open.use(new NodeArchive(reader));
  const query = `q=${file.word}&timeout_ms=10000`;
  const search = async () => (await atReader.get(`/api/v1/search?${query}`)).json as FederatedResponse;
  const covering = ({ nodeId }: typeof owner) =>
    waitUntil(
      "a search that leaves the archive out",
      async () => {
        const found = await search();
        return found.peers.some(({ node_id, status }) => node_id === nodeId && status === "covered") && found;
      },
      SOON,
    );
  await covering(mirror);
  const found = await covering(owner);
  expect(found).toMatchObject({
    total: 2,
    totalIsLowerBound: false,
    coverage: { documents: 1, peers: { selected: 1 } },
  });
  expect(found.hits[0]?.sources).toEqual([owner.nodeId, mirror.nodeId].sort());
  expect(found.coverage.collections).toContainEqual({
    node_id: owner.nodeId,
    name: "default",
    answered_by: [mirror.nodeId],
  });
  const page = async () => (await fetch(`${reader.webUrl}/search?q=${file.word}`)).text();
  await expect.poll(page, { timeout: SOON.deadlineMs, interval: 500 }).toMatch(/searched through copies.*Answered by/s);
  expect((await fetch(`${owner.webUrl}/api/v1/federation/inventory`)).ok).toBe(false);

  await mirror.kill();
  for (let round = 0; round < 5; round += 1) expect((await search()).total).toBe(2);
});

test("archives that copy each other by a plain policy answer for each other", {
  tags: "full",
  timeout: 400_000,
}, async () => {
  await using open = new AsyncDisposableStack();
  const start = async () => open.use(await startArchiveNode());
  const [first, second, reader] = await Promise.all([start(), start(), start()]);
  const file = sampleFile({ name: "minutes", pages: 2 });
  await open.use(new NodeArchive(first)).upload(file.bytes);
  for (const one of [first, second, reader])
    for (const other of [first, second, reader]) if (one !== other) await addPeer(one, other);
  for (const { dataDir } of [first, second])
    await sendNodeCommand(dataDir, "policy-add", { name: "copies", include: ["default"], intervalSeconds: 10 });

  const atReader = open.use(new NodeArchive(reader));
  const search = async () =>
    (await atReader.get(`/api/v1/search?q=${file.word}&timeout_ms=10000`)).json as FederatedResponse;
  const statuses = async () => (await search()).peers.map(({ status }) => status).sort();
  await expect.poll(statuses, { timeout: SOON.deadlineMs, interval: SOON.everyMs }).toEqual(["covered", "ok"]);
  expect(await search()).toMatchObject({ total: 2, totalIsLowerBound: false });
});
