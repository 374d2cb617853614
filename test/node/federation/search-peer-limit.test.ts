/**
 * Limits of more than 64 peers per search, at this release and at an earlier one.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { searchPeersMembers } from "../../../node/src/contract/documents/search-peers.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { editFederationDocument } from "../../testkit/federation/federation-document.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

test("a released node starts with the members that the operator writes, but not with a larger maxPeers", {
  tags: "system",
}, async () => {
  await using folder = await tempDir("limit");
  const options = { dataDir: folder.path, program: await releasedProgram("d9011c4e") };
  await (await startArchiveNode(options)).stop();
  await editFederationDocument(folder.path, { search: searchPeersMembers(256) });
  await (await startArchiveNode(options)).stop();
  await editFederationDocument(folder.path, { search: { maxPeers: 256 } });
  await expect(startArchiveNode(options)).rejects.toThrow("maxPeers");
  await (await startTestNode({ dataDir: folder.path })).stop();
});

test("raisedMaxPeers replaces maxPeers", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { path: dataDir } = cleanUp.use(await tempDir("limit"));
  await (await startTestNode({ dataDir })).stop();
  await editFederationDocument(dataDir, { search: { maxPeers: 1, raisedMaxPeers: 256 } });
  const reader = cleanUp.use(new NodeArchive(cleanUp.use(await startTestNode({ dataDir }))));
  // Different files with the same word, so that neither peer answers for the other.
  const files = [1, 2].map((pages) => sampleFile({ name: "limit", pages }));
  const nodeIds: string[] = [];
  for (const { bytes } of files) {
    const peer = cleanUp.use(await startTestNode());
    nodeIds.push(peer.nodeId);
    await cleanUp.use(new NodeArchive(peer)).upload(bytes);
    const { stdout: invitation } = await runCommandInProcess("peer", "invite", "--data", peer.dataDir);
    expect(await runCommandInProcess("peer", "accept", invitation, "--data", dataDir)).toMatchObject({ exitCode: 0 });
  }
  const statuses = async (): Promise<readonly (string | undefined)[]> => {
    const { json } = await reader.get(`/api/v1/search?q=${files[0]?.word}&timeout_ms=5000`);
    const { peers } = json as FederatedResponse;
    return nodeIds.map((nodeId) => peers.find(({ node_id }) => node_id === nodeId)?.status);
  };
  await expect.poll(statuses, { timeout: 30_000 }).toEqual(["ok", "ok"]);
});
