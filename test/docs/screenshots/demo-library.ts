/** The library of the demo as a process on this machine: the same name, collections and sites, without a cluster. */
import { readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { parseAllDocuments } from "yaml";
import { sampleSites } from "../../demo/sample-sites.mjs";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/archive-node-process.ts";
import { NodeArchive, sha256Of } from "../../testkit/uploads.ts";

const FEDERATION = new URL("../../demo/federation.yaml", import.meta.url);

/** The fields of an ArchiveNode that visitors see. */
interface LibrarySpec {
  readonly appearance: object;
  readonly collections: readonly { readonly name: string; readonly sites?: readonly object[] }[];
}

/** @param folder - empty; gets the configuration and the data */
export async function startDemoLibrary(folder: string): Promise<ArchiveNodeProcess> {
  const files = await sampleSites();
  const [library] = parseAllDocuments(await readFile(FEDERATION, "utf8"));
  const { spec } = (library?.toJS() ?? {}) as { spec: LibrarySpec };
  const filled = spec.collections.filter(({ name }) => files.some(({ collection }) => collection === name));
  const config = {
    // Also as root: only pages from Debian's packages are rendered.
    appearance: { ...spec.appearance, renderThumbnails: "Always" },
    collections: filled.map((collection) => ({ ...collection, sites: undefined })),
    sites: filled.flatMap(({ name, sites = [] }) => sites.map((site) => ({ ...site, collection: name }))),
  };
  const file = join(folder, "library.json");
  await writeFile(file, JSON.stringify(config));
  const node = await startArchiveNode({ dataDir: join(folder, "data"), web: true, args: ["--config", file] });
  try {
    await using archive = new NodeArchive(node);
    for (const { collection, path } of files) {
      const bytes = await readFile(path);
      await archive.upload(bytes, collection, `?filename=${basename(path)}`);
      await archive.searchable(sha256Of(bytes), collection);
    }
    return node;
  } catch (error) {
    await node.stop();
    throw error;
  }
}
