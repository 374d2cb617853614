/** A node that starts with many scripted peers: their documents are written before it starts. */
import { openLocalDocuments } from "../../node/src/federation/identity/local-documents.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "./archive-node-process.ts";
import { runNodeCommand } from "./node-command.ts";
import type { ScriptedPeer } from "./scripted-peer.ts";
import { tempDir } from "./temp-dir.ts";

/** @param peers - each may have `others`: further base URLs */
export async function nodeWithPeers(
  peers: Iterable<Pick<ScriptedPeer, "nodeId" | "endpoint"> & { readonly others?: readonly string[] }>,
  cleanUp: AsyncDisposableStack,
): Promise<ArchiveNodeProcess> {
  const { path: dataDir } = cleanUp.use(await tempDir("crowded"));
  const { exitCode, stderr } = await runNodeCommand("identity", "--data", dataDir);
  if (exitCode !== 0) throw new Error(stderr);
  const documents = await openLocalDocuments(dataDir, "crowded", () => new Date());
  for (const { nodeId, endpoint, others = [] } of peers) await documents.addPeer(nodeId, [endpoint, ...others]);
  return cleanUp.use(await startArchiveNode({ dataDir }));
}
