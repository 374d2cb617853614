/** The library of the demo as a process on this machine: the same name, collections and sites, without a cluster. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { sampleWarcFiles } from "../../../demo/samples/warc-files.mjs";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";

const FEDERATION = new URL("../../../demo/kubernetes/federation.yaml", import.meta.url);

/** The fields of an ArchiveNode that visitors see. */
interface LibrarySpec {
  readonly appearance: object;
  readonly collections: readonly {
    readonly name: Parameters<typeof sampleWarcFiles>[0];
    readonly sites?: readonly object[];
  }[];
}

/** @param folder - empty; gets the configuration and the data */
export async function startDemoLibrary(folder: string): Promise<ArchiveNodeProcess> {
  const [library] = parseAllDocuments(await readFile(FEDERATION, "utf8"));
  const { spec } = (library?.toJS() ?? {}) as { spec: LibrarySpec };
  const config = {
    appearance: spec.appearance,
    collections: spec.collections.map((collection) => ({ ...collection, sites: undefined, group: undefined })),
    sites: spec.collections.flatMap(({ name, sites = [] }) => sites.map((site) => ({ ...site, collection: name }))),
  };
  const file = join(folder, "library.json");
  await writeFile(file, JSON.stringify(config));
  const node = await startArchiveNode({ dataDir: join(folder, "data"), web: true, args: ["--config", file] });
  try {
    await using archive = new NodeArchive(node);
    for (const { name: collection } of spec.collections)
      for (const { name, bytes } of sampleWarcFiles(collection)) {
        await archive.upload(bytes, collection, `?filename=${name}`);
        await archive.searchable(sha256Of(bytes), collection);
      }
    return node;
  } catch (error) {
    await node.stop();
    throw error;
  }
}
