/** A node that starts with many scripted peers: they are added before it starts. */
import { openStoppedFederation } from "../../../node/src/cli/stopped/stopped-federation.ts";
import { runNodeCommand } from "../clients/node-command.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../nodes/archive-node-process.ts";
import { tempDir } from "../temp-dir.ts";
import type { ScriptedPeer } from "./scripted-peer.ts";

type Peer = Pick<ScriptedPeer, "nodeId" | "endpoint"> & { readonly others?: readonly string[] };

/** @param peers - each may have `others`: further base URLs */
export async function nodeWithPeers(peers: Iterable<Peer>, cleanUp: AsyncDisposableStack): Promise<ArchiveNodeProcess> {
  const { path: dataDir } = cleanUp.use(await tempDir("crowded"));
  const { exitCode, stdout, stderr } = await runNodeCommand("identity", "--data", dataDir);
  if (exitCode !== 0) throw new Error(stderr);
  {
    await using opened = new AsyncDisposableStack();
    const editors = await openStoppedFederation({ dataDir, nodeId: stdout.trim(), isManaged: false }, opened);
    const add = ({ nodeId, endpoint, others = [] }: Peer) =>
      editors.peers.add(nodeId, endpoint, "", { address: [endpoint, ...others].join(" ") });
    await Promise.all([...peers].map(add));
  }
  return cleanUp.use(await startArchiveNode({ dataDir }));
}
