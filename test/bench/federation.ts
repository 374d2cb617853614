/** Bench `federation`: requests between nodes. Handshakes, federated searches and file transfers. */
import { run as searches } from "./federation/federated-search.ts";
import { run as files } from "./federation/files.ts";
import { run as handshakes } from "./federation/handshakes.ts";
import { run as smallFiles } from "./federation/small-files.ts";

export async function run(): Promise<void> {
  for (const part of [handshakes, searches, files, smallFiles]) {
    await part();
    console.log();
  }
}
