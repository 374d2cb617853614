/** Files do not disappear without notice when their collection is no longer in the configuration. */
import { expect, test } from "vitest";
import { startArchiveNode } from "../../testkit/archive-node-process.ts";
import { configuredNode } from "../../testkit/node-config.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { NodeArchive, sampleFile } from "../../testkit/uploads.ts";

/** Starts a node with these collections, does something with it, and returns its status message. */
async function messageWith(dataDir: string, names: readonly string[], use: (archive: NodeArchive) => Promise<void>) {
  const collections = names.map((name) => ({ name, access: "Public" as const, embargoSeconds: 0, exclude: [] }));
  await using configured = await configuredNode({ dataDir, collections });
  await using node = await startArchiveNode({ dataDir, args: ["--config", configured.configFile] });
  await using archive = new NodeArchive(node);
  await use(archive);
  return (await configured.status()).message;
}

test("a node reports the files of a renamed collection, until its old name is configured again", async () => {
  await using dir = await tempDir("undeclared");
  const file = sampleFile({ name: "renamed", pages: 1 });
  await messageWith(dir.path, ["library"], async (archive) => {
    expect((await archive.upload(file.bytes, "library")).status).toBe(201);
  });

  const renamed = await messageWith(dir.path, ["books"], async (archive) => {
    expect(await archive.hashes("books")).toEqual([]);
  });
  expect(renamed).toContain('"library" (1)');

  const restored = await messageWith(dir.path, ["books", "library"], async (archive) => {
    expect(await archive.hashes("library")).toEqual([file.sha256]);
  });
  expect(restored).not.toContain("library");
});
