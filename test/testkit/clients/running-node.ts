/** Sends commands to a running node through its control socket. A process for each would take a third of a second of CPU time. */
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import type { OperationInput, OperationName, OperationResult } from "../../../node/src/features/operations.ts";
import type { PeerRow } from "../../../node/src/federation/settings/peer-rows.ts";
import { callRunningNode } from "../../../node/src/start/control/control-client.ts";

/** @throws {Error} no node runs on the folder, or the command fails */
export async function sendNodeCommand<C extends OperationName>(
  dataDir: string,
  name: C,
  params: OperationInput<C>,
): Promise<OperationResult<C>> {
  const answer = await callRunningNode(dataDir, name, params);
  if (answer === undefined) throw new Error(`no node runs on ${dataDir}`);
  return answer.result;
}

/** As `archive-node peer add URL --node-id ID`. */
export async function addPeer(
  { dataDir }: { readonly dataDir: string },
  { url, nodeId }: { readonly url: string; readonly nodeId: string },
): Promise<void> {
  await sendNodeCommand(dataDir, "peer-add", { endpoint: federationUrl(url) ?? url, nodeId });
}

export const peersOf = ({ dataDir }: { readonly dataDir: string }): Promise<readonly PeerRow[]> =>
  sendNodeCommand(dataDir, "peer-list", {});
