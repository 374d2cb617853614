/** Changes the federation document in the data folder of a stopped node. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { FederationDocument } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";

export async function editFederationDocument(dataDir: string, members: Partial<FederationDocument>): Promise<void> {
  const file = join(dataDir, "federation.json");
  const document = { ...(JSON.parse(await readFile(file, "utf8")) as FederationDocument), ...members };
  await writeFile(file, JSON.stringify({ ...document, digest: documentDigest(document) }));
}
