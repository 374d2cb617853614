/** Bench `federation`: requests between nodes. Handshakes, federated searches and file transfers. */
import { run as searches } from "./federation/federated-search.ts";
import { run as files } from "./federation/files.ts";
import { run as handshakes } from "./federation/handshakes.ts";

export async function run(): Promise<void> {
  for (const part of [handshakes, searches, files]) {
    await part();
    console.log();
  }
}
