/**
 * Files do not disappear without notice when their collection is no longer in the configuration.
 *
 * @module-tag system
 */
import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { publicCollections } from "../../testkit/clients/made-collection.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

/** Starts a node with these collections, does something with it, and returns its status message. */
async function messageWith(dataDir: string, names: readonly string[], use: (archive: NodeArchive) => Promise<void>) {
  const collections = names.map((name) => ({ name, access: "Public" as const, embargoSeconds: 0, exclude: [] }));
  await using configured = await configuredNode({ dataDir, collections });
  await using node = await startTestNode({ dataDir, args: ["--config", configured.configFile] });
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

test("the files of a private collection stay closed when it is no longer declared", async () => {
  await using dir = await tempDir("undeclared");
  const file = sampleFile({ name: "closed", pages: 1 });
  {
    const rules = { access: "Private" as const, embargoSeconds: 0, exclude: [] };
    const collections = ["default", "staff"].map((name) => ({ name, ...rules }));
    await using configured = await configuredNode({ dataDir: dir.path, collections });
    await using node = await startTestNode({
      dataDir: dir.path,
      web: true,
      args: ["--config", configured.configFile],
    });
    await using archive = new NodeArchive(node);
    for (const { name } of collections) expect((await archive.upload(file.bytes, name)).status).toBe(201);
    const post = (path: string, fields: Record<string, string>) =>
      fetch(`${node.webUrl}${path}`, {
        method: "POST",
        headers: { authorization: `Bearer ${node.token}`, origin: node.webUrl ?? "", "sec-fetch-site": "same-origin" },
        body: new URLSearchParams(fields),
        redirect: "manual",
      });
    await post("/collection", { name: "staff", access: "Public" });
    expect(
      await (await post("/collection/delete", { name: "staff", confirm: "staff", trash: "false" })).text(),
    ).toContain("part of the configuration");
    expect(await publicCollections(node)).toEqual([]);
    const isStored = async () => (await readFile(dataFiles(dir.path).journal, "utf8")).includes('"Private"');
    await waitUntil("the rules of default in the journal", isStored, { deadlineMs: 30_000 });
  }
  await using node = await startTestNode({ dataDir: dir.path });
  const person = await logIn(node);
  const create = (access: string) => person.send("/collection", "/collection", { name: "staff", new: "true", access });
  expect([await create("Public"), await create("Federation"), await create("Private")]).toEqual([400, 400, 303]);
  expect(await publicCollections(node)).toEqual([]);
});
