/**
 * A rebuild in a pod takes its collections and credentials from the operator's settings document.
 *
 * @module-tag system
 */
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { SETTINGS_VARIABLES } from "../../../node/src/contract/config/variables.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { SETTINGS_FILE } from "../../../node/src/contract/documents/settings-files.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { output } from "../../../tools/scripts/command.mjs";
import { PROGRAM } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

test.skipIf(S3_PROGRAM === undefined)(
  "files in a private bucket are read, and a declared collection adopts",
  async () => {
    await using folder = await tempDir("settings");
    await using s3 = await s3Bucket();
    const memory = join(folder.path, "credentials");
    const env = { [SETTINGS_VARIABLES.document]: folder.path, [SETTINGS_VARIABLES.credentials]: memory };
    const keys: Record<string, string> = {};
    for (const key of await readdir(s3.secrets.reading))
      keys[key] = await readFile(join(s3.secrets.reading, key), "base64");
    const from = { s3: s3.endpoint, bucket: s3.name, prefix: "warcs/", credentials: join(memory, "keys") };
    const collections = ["news", "found"].map((name) => ({ name, access: "Public", embargoSeconds: 0, exclude: [] }));
    const sources = [{ name: "bucket", collection: "news", inPlace: true, from }];
    const entries = { collections, sources, crawls: [], notifications: [], roles: [] };
    const content = { uid: "first", entries, seedLists: {}, credentials: { keys } };
    const document = { ...content, sequence: 1, issuedAt: "2026-11-24T00:00:00Z", digest: documentDigest(content) };
    await writeFile(join(folder.path, SETTINGS_FILE), JSON.stringify(document));
    await s3.put("warcs/a.warc.gz", sampleFile({ name: "remote", pages: 2 }).bytes);
    await mkdir(memory);
    await using operated = await operatedArchive(1, {}, () => env);
    const [{ start, place }] = operated.members as [OperatedMember];
    const archive = await start();
    await expect
      .poll(async () => (await archive.get("/api/v1/sources/bucket")).json)
      .toMatchObject({ state: "current", inPlace: { files: 1 } });
    await place.node.stop();

    await rm(memory, { recursive: true });
    await mkdir(memory);
    const stray = sampleFile({ name: "stray", pages: 1 });
    const path = blobPath(dataFiles(place.dataDir).blobs, stray.sha256);
    await mkdir(dirname(path), { recursive: true });
    await writeFile(path, stray.bytes);
    const args = [PROGRAM, "rebuild", "--data", place.dataDir, "--adopt=found"];
    expect(await output(process.execPath, args, { env })).toContain("rebuilt: 2 files, 3 captures");
  },
);
