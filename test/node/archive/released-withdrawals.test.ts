/**
 * Every kind of withdrawal keeps its meaning between a release and this version: in a catalog, a journal, a backup and a feed.
 *
 * @module-tag system
 * @module-tag gate
 */
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { DOCUMENT_FILES } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE, releasesSince } from "../../../tools/cluster/releases.mjs";
import type { SampleFile } from "../../testkit/clients/uploads.ts";
import { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { freePort } from "../../testkit/free-port.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { sourceFolder } from "../../testkit/samples/source-folder.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { fileOf, outcomeOf, upload, WITHDRAWAL_KINDS } from "./withdrawal-kinds.ts";

const CURRENT = undefined;
const PATIENTLY = { timeout: 60_000, interval: 1_000 };
const TEST_MS = 600_000;
const publicCollection = (name: string) => ({ name, access: "Public" as const, embargoSeconds: 0, exclude: [] });

/** 6c026ec4 did not record the captures of a file that it withdrew, so a peer's copy of them is still shown. */
const EXCEPTIONS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  "6c026ec4": { takedown: "shown, erased" },
};

/** `undefined` is this version. */
type Program = string | undefined;

async function startNode(cleanUp: AsyncDisposableStack, program: Program, settings: object) {
  const dataDir = join(cleanUp.use(await tempDir("released-withdrawals")).path, "data");
  const port = await freePort();
  const primary = { name: "archive-0", url: `https://127.0.0.1:${port}` };
  const { configFile } = cleanUp.use(await configuredNode({ dataDir, primary, ...settings }));
  const node = cleanUp.adopt(
    new SyncNode(dataDir, port, ["--config", configFile], { ARCHIVE_MEMBER: primary.name }),
    (one) => one.end(),
  );
  node.program = program;
  await node.start({ web: true });
  return { node, configFile };
}

/** Writes the documents of an operator. The policy lets an archive free its copies. */
async function trust(configFile: string, { node: { nodeId: nodeID, url } }: SyncNode): Promise<void> {
  const issue = (kind: "trust" | "federation", members: object) => {
    const content = { node: "archive", ...members };
    const issued = { sequence: 1, issuedAt: "2026-01-01T00:00:00Z", digest: documentDigest(content) };
    return writeFile(join(configFile, "..", kind, DOCUMENT_FILES[kind]), JSON.stringify({ ...content, ...issued }));
  };
  const replication = { minCopies: 1, targetCopies: 1, maxCopies: 100 };
  await issue("trust", { mode: "Private", require: "Key", entries: [{ nodeID, pins: [] }], revoked: [] });
  await issue("federation", {
    peers: [{ nodeID, endpoints: [federationUrl(url)] }],
    policies: [{ name: "one", include: ["default"], intervalSeconds: 60, replication }],
  });
}

/** Two archives write all the kinds that the release knows. */
async function written(
  cleanUp: AsyncDisposableStack,
  commit: string,
  programs: readonly [Program, Program],
  settings = {},
) {
  const kinds = WITHDRAWAL_KINDS.filter(({ since }) => releasesSince(since).includes(commit));
  const folder = cleanUp.use(await sourceFolder());
  const sources = releasesSince("39c6209b").includes(commit) ? [{ ...folder.source, inPlace: false }] : undefined;
  const { node: archive, configFile } = await startNode(cleanUp, programs[0], { sources, ...settings });
  const { node: partner, configFile: partnersFile } = await startNode(cleanUp, programs[1], {
    collections: ["default", "all"].map(publicCollection),
  });
  await Promise.all([trust(configFile, partner), trust(partnersFile, archive)]);
  const putInSource = async (file: SampleFile): Promise<void> => {
    await folder.put(file);
    await archive.ask("source-check", { name: folder.source.name });
  };
  for (const { name, write } of kinds) {
    const file = fileOf(name);
    await upload(partner, file, "all");
    await write({ archive, partner, putInSource, name, file, hash: file.sha256 });
  }
  const outcomes = async () => {
    const found: string[] = [];
    for (const { name } of kinds) found.push(`${name}: ${await outcomeOf(archive, name)}`);
    return found;
  };
  return {
    archive,
    configFile,
    expectOutcomes: (message: string) =>
      expect
        .poll(outcomes, { ...PATIENTLY, message })
        .toEqual(kinds.map(({ name, outcome }) => `${name}: ${EXCEPTIONS[commit]?.[name] ?? outcome}`)),
  };
}

async function restart(node: SyncNode, program: Program, whileStopped?: () => Promise<unknown>): Promise<void> {
  await node.end();
  await whileStopped?.();
  node.program = program;
  await node.start();
}

const removeCatalog = ({ dataDir }: SyncNode) =>
  Promise.all(["", "-wal", "-shm"].map((suffix) => rm(join(dataDir, `catalog.db${suffix}`), { force: true })));

for (const commit of releasesSince("6c026ec4")) {
  const hasBackups = S3_PROGRAM !== undefined && releasesSince("d9011c4e").includes(commit);
  test(`the withdrawals of ${commit} apply after an upgrade, a rebuild and a restore`, {
    tags: releasesSince("8c160acfa").includes(commit) ? [] : ["full"],
    timeout: TEST_MS,
  }, async () => {
    await using cleanUp = new AsyncDisposableStack();
    const release = await releasedProgram(commit);
    const destination = hasBackups ? cleanUp.use(await s3Bucket()).secrets.all : undefined;
    const backup = destination && { destination, schedule: "0 0 29 2 *" };
    const { archive, configFile, expectOutcomes } = await written(cleanUp, commit, [release, release], { backup });
    await expectOutcomes("at the release");
    if (hasBackups) await archive.command("backup");
    // Only the release writes to the bucket.
    const config = { ...(JSON.parse(await readFile(configFile, "utf8")) as object), backup: undefined };
    await restart(archive, CURRENT, () => writeFile(configFile, JSON.stringify(config)));
    await expectOutcomes("after the upgrade");
    await restart(archive, CURRENT, () => removeCatalog(archive));
    await expectOutcomes("after the rebuild");
    if (!hasBackups) return;
    await restart(archive, CURRENT, async () => {
      await rm(archive.dataDir, { recursive: true });
      await writeFile(configFile, JSON.stringify({ ...config, restoreFrom: destination }));
    });
    await expectOutcomes("after the restore");
  });
}

describe("the last release reads what this version writes", { timeout: TEST_MS }, () => {
  test("as a holder", { tags: ["full"] }, async () => {
    await using cleanUp = new AsyncDisposableStack();
    const release = await releasedProgram(LAST_RELEASE);
    const { archive, expectOutcomes } = await written(cleanUp, LAST_RELEASE, [release, CURRENT]);
    await expectOutcomes("at the release");
    await restart(archive, CURRENT);
    await expectOutcomes("after the upgrade");
  });

  test("after a rollback, and from the journal, as a replica does", async () => {
    await using cleanUp = new AsyncDisposableStack();
    const release = await releasedProgram(LAST_RELEASE);
    const { archive, expectOutcomes } = await written(cleanUp, LAST_RELEASE, [CURRENT, release]);
    await expectOutcomes("at this version");
    await restart(archive, release);
    await expectOutcomes("after the rollback");
    await restart(archive, release, () => removeCatalog(archive));
    await expectOutcomes("after the rebuild");
  });
});
