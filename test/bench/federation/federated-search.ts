/** Bench `federated-search`: searches in a small federation of real nodes, and with many simulated peers. */
import { run as manyPeers } from "./many-peers.ts";
import { run as searches } from "./searches.ts";

export async function run(): Promise<void> {
  await manyPeers();
  console.log();
  await searches();
}
