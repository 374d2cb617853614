/**
 * The programs of the last release beside the current ones. Its packages are installed as they were then.
 *
 * @module-tag full
 */

import { execFile } from "node:child_process";
import { cp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { buildProgram } from "../../build/programs.mjs";
import { releasedProgram } from "../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../tools/cluster/releases.mjs";
import { pluginAt } from "../testkit/clients/plugin-at-node.ts";
import { NodeArchive, sampleFile } from "../testkit/clients/uploads.ts";
import { freePort } from "../testkit/free-port.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../testkit/temp-dir.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const WAIT = { deadlineMs: 120_000 };
const TEST_MS = 10 * 60_000;
const CURRENT = join(import.meta.dirname, "../../node/bin/archive-node");
const run = promisify(execFile);

/** A node and its command line program. */
interface Member {
  readonly program: string;
  readonly node: ArchiveNodeProcess;
}

async function command({ program, node }: Member, ...words: readonly string[]): Promise<void> {
  await run(process.execPath, [program, ...words, "--data", node.dataDir]);
}

/** Trusts the other archive and copies its files. */
async function copies(by: Member, from: Member): Promise<void> {
  await command(by, "peer", "add", from.node.url, "--node-id", from.node.nodeId);
  await command(by, "policy", "add", "all", "--peer", from.node.nodeId, "--interval", "10s");
}

describe("the last release", () => {
  test.each(["node/src/contract/index.ts", "crds/src/index.ts", "pulumi/src/index.ts", "node/src/client/index.ts"])(
    "%s still has all exports",
    async (entry) => {
      const namesIn = async (program: string) => {
        const file = JSON.stringify(join(program, "../../..", entry));
        const { stdout } = await run(process.execPath, [
          "-e",
          `import(${file}).then((all) => console.log(Object.keys(all).join()))`,
        ]);
        return stdout.trim().split(",");
      };
      expect(await namesIn(CURRENT)).toEqual(
        expect.arrayContaining(await namesIn(await releasedProgram(LAST_RELEASE))),
      );
    },
    TEST_MS,
  );

  test(
    "the current plugin uploads to it, and runs commands through its API",
    async () => {
      const program = await releasedProgram(LAST_RELEASE);
      await buildProgram("kubectl");
      await using node = await startArchiveNode({ program, web: true });
      await using plugin = await pluginAt(node, { program });
      const file = join(plugin.folder, "minutes.warc.gz");
      await writeFile(file, sampleFile({ name: "minutes", pages: 1 }).bytes);
      expect((await plugin.run("upload", "library", file)).stdout).toBe(`${file}: stored, 1 captures, in default\n`);
      expect(await plugin.run("policy", "library", "list", "--json")).toMatchObject({ exitCode: 0, stdout: "[]\n" });
      expect(await plugin.calls("exec")).toHaveLength(0);
    },
    TEST_MS,
  );

  test(
    "it and the current version copy each other's files",
    async () => {
      const program = await releasedProgram(LAST_RELEASE);
      await using former = await startArchiveNode({ program });
      await using current = await startArchiveNode();
      const members = [
        { program, node: former },
        { program: CURRENT, node: current },
      ] as const;
      const files = [sampleFile({ name: "former", pages: 1 }), sampleFile({ name: "current", pages: 2 })] as const;
      await using formerArchive = new NodeArchive(former);
      await using currentArchive = new NodeArchive(current);
      expect((await formerArchive.upload(files[0].bytes)).status).toBe(201);
      expect((await currentArchive.upload(files[1].bytes)).status).toBe(201);
      await copies(members[0], members[1]);
      await copies(members[1], members[0]);
      const hashes = files.map(({ sha256 }) => sha256).toSorted();
      for (const archive of [formerArchive, currentArchive]) {
        const hasBoth = async () => (await archive.hashes()).toSorted().join() === hashes.join();
        await waitUntil("both archives to have both files", hasBoth, WAIT);
      }
    },
    TEST_MS,
  );

  test.each(["former", "current"])(
    "files are copied after the %s version was put back to an older copy of its folder",
    async (restored) => {
      const released = await releasedProgram(LAST_RELEASE);
      const [program, other] = restored === "former" ? [released, CURRENT] : [CURRENT, released];
      await using folder = await tempDir("released-rollback");
      const [dataDir, older] = [join(folder.path, "data"), join(folder.path, "older")];
      const place = { program, dataDir, port: await freePort() };
      await using puller = await startArchiveNode({ program: other });
      await using copied = new NodeArchive(puller);
      {
        await using node = await startArchiveNode(place);
        await command({ program, node }, "peer", "add", puller.url, "--node-id", puller.nodeId);
        await copies({ program: other, node: puller }, { program, node });
      }
      await cp(dataDir, older, { recursive: true });
      for (const names of [["forgotten"], ["second", "third"]]) {
        await rm(dataDir, { recursive: true });
        await cp(older, dataDir, { recursive: true });
        const files = names.map((name) => sampleFile({ name, pages: 1 }));
        // On another port, so that the peer cannot ask before the new files have their numbers.
        {
          await using hidden = await startArchiveNode({
            program,
            dataDir,
            args: ["--advertise", `https://127.0.0.1:${place.port}`],
          });
          await using archive = new NodeArchive(hidden);
          for (const { bytes } of files) expect((await archive.upload(bytes)).status).toBe(201);
        }
        await using _node = await startArchiveNode(place);
        const hasAll = async () => {
          const hashes = await copied.hashes();
          return files.every(({ sha256 }) => hashes.includes(sha256));
        };
        await waitUntil("the new files to be copied", hasAll, WAIT);
      }
    },
    TEST_MS,
  );
});

describe("a peer of the last release", () => {
  test(
    "searches the current version and is searched by it, without dead links",
    async () => {
      const program = await releasedProgram(LAST_RELEASE);
      await using former = await startArchiveNode({ program });
      await using current = await startArchiveNode();
      await using formerArchive = new NodeArchive(former);
      await using currentArchive = new NodeArchive(current);
      const ofFormer = sampleFile({ name: "former", pages: 1 });
      const ofCurrent = sampleFile({ name: "current", pages: 1 });
      await formerArchive.upload(ofFormer.bytes);
      await currentArchive.upload(ofCurrent.bytes);
      await command({ program, node: former }, "peer", "add", current.url, "--node-id", current.nodeId);
      await command({ program: CURRENT, node: current }, "peer", "add", former.url, "--node-id", former.nodeId);

      const hitsOf = async (archive: NodeArchive, word: string): Promise<readonly { replay?: string }[]> =>
        ((await archive.get(`/api/v1/search?q=${word}`)).json as { hits: { replay?: string }[] }).hits;
      for (const [archive, { word }] of [
        [formerArchive, ofCurrent],
        [currentArchive, ofFormer],
      ] as const) {
        await waitUntil("the peer's page to be found", async () => (await hitsOf(archive, word)).length === 1, WAIT);
        // A peer whose responses count as failures is no longer queried after a few of them.
        for (let round = 0; round < 8; round += 1) expect(await hitsOf(archive, word)).toHaveLength(1);
      }
      const [hit] = await hitsOf(currentArchive, ofFormer.word);
      const link = hit?.replay === undefined ? undefined : await currentArchive.get(hit.replay);
      expect(link?.status).toBe(200);
    },
    TEST_MS,
  );
});

test(
  "the last release and the current one count each other's matches, also those that are sent without text",
  async () => {
    const program = await releasedProgram(LAST_RELEASE);
    await using former = await startArchiveNode({ program });
    await using current = await startArchiveNode();
    await using formerArchive = new NodeArchive(former);
    await using currentArchive = new NodeArchive(current);
    const shared = sampleFile({ name: "shared", pages: 120 });
    const own = sampleFile({ name: "own", pages: 20 });
    for (const [archive, file] of [
      [formerArchive, shared],
      // A peer is not asked if all its files are here. This one repeats a capture.
      [formerArchive, sampleFile({ name: "shared", pages: 1 })],
      [currentArchive, shared],
      [currentArchive, own],
    ] as const) {
      await archive.upload(file.bytes);
      await archive.searchable(file.sha256);
    }
    await command({ program, node: former }, "peer", "add", current.url, "--node-id", current.nodeId);
    await command({ program: CURRENT, node: current }, "peer", "add", former.url, "--node-id", former.nodeId);
    const path = `/api/v1/search?q=${shared.word}+OR+${own.word}&timeout_ms=10000&collection=`;
    for (const archive of [formerArchive, currentArchive]) {
      const search = async () => (await archive.get(`${path}default`)).json as { peers: { status: string }[] };
      await waitUntil("the peer to answer", async () => (await search()).peers[0]?.status === "ok", WAIT);
      expect(await search()).toMatchObject({ total: 140, peers: [{ status: "ok" }] });
    }
    expect((await currentArchive.get(`${path}absent`)).status).toBe(404);
    expect((await currentArchive.get(`${path}default&sort=oldest&offset=120&collapse=none`)).json).toMatchObject({
      hits: { length: 20 },
      peers: [{ status: "ok" }],
    });
  },
  TEST_MS,
);
