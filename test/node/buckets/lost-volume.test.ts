/**
 * An archive loses its volume and its identity, but not its backups. The tests build on each other.
 *
 * @module-tag system
 */
import { cp, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DELETED_COLLECTION } from "../../../node/src/contract/collections/collection-rules.ts";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { makeCollection, publicCollections, returnCollection } from "../../testkit/clients/made-collection.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { type S3Bucket, s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

/** No scheduled backup starts. */
const schedule = "0 0 29 2 *";
const file = (name: string) => sampleFile({ name, pages: 1 });
const [open, secret, internal, withdrawn, fresh] = [
  file("open"),
  file("secret"),
  file("internal"),
  file("withdrawn"),
  file("fresh"),
];

function collections(access: "Public" | "Private"): NodeConfig["collections"] {
  const rules = { embargoSeconds: 0, exclude: [] };
  return [
    { name: "default", access: "Public", ...rules },
    { name: "staff", access, ...rules },
  ];
}

describe.skipIf(S3_PROGRAM === undefined)("with a bucket", () => {
  const cleanUp = new AsyncDisposableStack();
  let s3: S3Bucket;
  let original: { readonly backup: string; readonly archive: string; readonly files: number };

  beforeAll(async () => {
    s3 = cleanUp.use(await s3Bucket());
  });
  afterAll(() => cleanUp.disposeAsync());

  /** Each has a new identity and an empty volume. */
  async function newArchive(settings: Partial<NodeConfig> = {}) {
    const backup = { destination: s3.secrets.all, schedule, copies: 1 };
    const all = { backup, collections: collections("Private"), ...settings };
    const archive = await operatedArchive(1, all);
    const [member] = archive.members as [OperatedMember];
    const command = (...args: readonly string[]) => runNodeCommand(...args, "--data", member.place.dataDir);
    return { ...archive, ...member, command };
  }
  const ifPresent = (restoreFrom = s3.secrets.all) => ({ restoreFrom, restoreIfPresent: true });

  test("a wrong access key is not taken for a missing backup", async () => {
    await using node = await newArchive(ifPresent(s3.secrets.wrong));
    await expect(node.start()).rejects.toThrow("does not accept the credentials");
  });

  test.each([
    ["a missing bucket", "bucket", async () => "absent", "has no bucket"],
    ["an unreachable service", "endpoint", async () => `http://127.0.0.1:${await freePort()}`, "refuse"],
  ])("%s is not taken for a missing backup", { tags: "full" }, async (_name, key, value, message) => {
    await using folder = await tempDir("source");
    await cp(s3.secrets.all, folder.path, { recursive: true });
    await writeFile(join(folder.path, key), await value());
    await using node = await newArchive(ifPresent(folder.path));
    await expect(node.start()).rejects.toThrow(new RegExp(message, "i"));
  });

  test("without a backup it starts empty, and reports unusable keys before the first backup", async () => {
    await using folder = await tempDir("destination");
    const useKey = (from: string) => cp(from, folder.path, { recursive: true });
    await useKey(s3.secrets.wrong);
    await using node = await newArchive({ ...ifPresent(), backup: { destination: folder.path, schedule } });
    const api = await node.start();
    const reports = (text: string) => node.until(text, ({ backup }) => backup?.problem?.includes(text) === true);
    expect(await reports("does not accept the credentials")).toMatchObject({
      message: expect.stringContaining("backups will fail") as string,
      backup: { check: "Rejected" },
    });
    await useKey(s3.secrets.reading);
    await reports("does not allow writing");
    await useKey(s3.secrets.all);
    await node.until("the key to work", ({ backup }) => backup?.backups?.length === 0 && backup.problem === undefined);
    expect(await node.command("restore", "--if-present")).toMatchObject({
      exitCode: 0,
      stdout: "this archive has no backup\n",
    });

    await makeCollection(node.place.node, "reports", "Private");
    for (const { bytes } of [open, withdrawn]) await api.upload(bytes);
    await api.withdraw(withdrawn.sha256);
    await api.upload(secret.bytes, "reports");
    await api.upload(internal.bytes, "staff");
    expect((await node.command("backup")).exitCode).toBe(0);
    const { backup, nodeID } = await node.until("its status", () => true);
    original = { backup: backup?.available?.[0] ?? "", archive: nodeID, files: 3 };
    expect(backup?.backups).toEqual([original]);
  });

  test("a restore at start keeps restrictions that the configuration lacks", async () => {
    const reports = { name: "reports", access: "Public", embargoSeconds: 0, exclude: [] as string[] } as const;
    await using node = await newArchive({ ...ifPresent(), collections: [...collections("Public"), reports] });
    expect(await (await node.start()).hashes("staff")).toEqual([internal.sha256]);
    expect(await publicCollections(node.place.node)).toEqual(["default"]);
  });

  test("an archive that started empty reports the backup, and does not supersede it", async () => {
    await using node = await newArchive({ collections: collections("Public") });
    const api = await node.start();
    const { backup, message } = await node.until("the report", (status) => status.backup?.uncontinued !== undefined);
    expect(backup?.uncontinued).toEqual([original]);
    expect(message).toContain(`${original.backup} (3 files)`);
    for (const { bytes } of [fresh, withdrawn]) await api.upload(bytes);
    const made = await node.command("backup");
    expect(made.stderr).toContain(`--supersede ${original.backup}`);
    expect(made.exitCode).not.toBe(0);
    expect(JSON.parse((await node.command("backups", "--json")).stdout)).toMatchObject([
      { files: 2, isDefault: false, isUncontinued: false },
      { ...original, isDefault: true, isUncontinued: true },
    ]);

    // Its collections of the same names are public, and it has a file that was withdrawn.
    await makeCollection(node.place.node, "reports", "Public");
    const restored = await node.command("restore");
    expect(restored.stdout).toContain("3 files added, 0 withdrawn, 1 failed");
    expect(restored.stderr).toContain(`records as withdrawn, such as ${withdrawn.sha256}`);
    expect(await api.hashes()).toContain(withdrawn.sha256);
    await api.withdraw(withdrawn.sha256);
    const repeated = await node.command("restore");
    expect(repeated.stdout).toContain("0 files added, 0 withdrawn, 0 failed");
    expect(await publicCollections(node.place.node)).toEqual(["default"]);
    expect(await api.hashes("staff")).toEqual([internal.sha256]);
    expect((await api.hashes()).toSorted()).toEqual([open.sha256, fresh.sha256].toSorted());
  });

  test("the next archive restores the original backup, and is complete once it has the other one", async () => {
    await using node = await newArchive(ifPresent());
    const api = await node.start();
    expect(await api.hashes()).toEqual([open.sha256]);
    expect(await api.hashes("staff")).toEqual([internal.sha256]);
    const { backup } = await node.until("the report", (status) => status.backup?.uncontinued !== undefined);
    expect(backup?.uncontinued).toMatchObject([{ files: 2 }]);
    const restored = await node.command("restore", "--backup", backup?.uncontinued?.[0]?.backup ?? "");
    expect(restored.stdout).toContain("1 files added, 1 withdrawn, 0 failed");
    await node.until("the report to end", (status) => status.backup?.uncontinued === undefined);
    expect((await node.command("backup")).exitCode).toBe(0);
  });

  test("an archive can continue without a backup on purpose", { tags: "full" }, async () => {
    await using node = await newArchive();
    await (await node.start()).upload(fresh.bytes);
    const { backup } = await node.until("the report", (status) => status.backup?.uncontinued !== undefined);
    expect(backup?.uncontinued).toMatchObject([{ files: 4 }]);
    await node.publish({ requests: { supersede: (backup?.uncontinued ?? []).map((one) => one.backup) } });
    await node.until("a backup", (status) => status.backup?.result === "Succeeded" && status.message === "");
    // Also after the backup that recorded the decision has expired.
    expect((await node.command("backup")).exitCode).toBe(0);
    const { stdout } = await node.command("backups");
    expect(stdout.split("\n").slice(1, 3)).toEqual([
      expect.stringMatching(/ 1 +default$/),
      expect.stringMatching(/ 4$/),
    ]);
  });

  test("a collection that was made public before a restore at start gets the access of the backup", {
    tags: "full",
  }, async () => {
    await using node = await newArchive({ ...ifPresent(), restoreBackup: original.backup });
    const value = { access: "Public", embargoSeconds: 0, exclude: [] };
    const edit = { kind: "collection", key: "reports", value, author: "", editedAt: new Date().toISOString() };
    await mkdir(node.place.dataDir);
    await writeFile(dataFiles(node.place.dataDir).journal, `${JSON.stringify(edit)}\n`);
    expect(await (await node.start()).hashes("reports")).toEqual([secret.sha256]);
    expect(await publicCollections(node.place.node)).toEqual(["default"]);
  });

  test("an earlier backup keeps its rules, and does not bring a deleted collection back", {
    tags: "full",
  }, async () => {
    await using bucket = await s3Bucket();
    const backup = { destination: bucket.secrets.all, schedule, copies: 5 };
    const listed = { name: "default", access: "Public" as const, embargoSeconds: 0, exclude: [] };
    const ruled = [{ ...listed, visibilityRules: ["exclude *", "allow open.example.org"] }];
    await using before = await newArchive({ backup, collections: ruled });
    const api = await before.start();
    await makeCollection(before.place.node, "reports", "Public");
    for (const { bytes } of [open, secret]) await api.upload(bytes);
    await api.upload(internal.bytes, "reports");
    expect((await before.command("backup")).exitCode).toBe(0);
    const restoreBackup = (await before.until("its status", () => true)).backup?.available?.[0] ?? "";
    await returnCollection(before.place.node, "reports", DELETED_COLLECTION);
    expect((await before.command("backup")).exitCode).toBe(0);

    const restoring = { backup, ...ifPresent(bucket.secrets.all), restoreBackup };
    await using laxer = await newArchive({ ...restoring, collections: [listed] });
    await expect(laxer.start()).rejects.toThrow("visibilityRules");
    await using after = await newArchive({ ...restoring, collections: ruled });
    const restored = await after.start();
    await makeCollection(after.place.node, "reports", "Public");
    expect(await publicCollections(after.place.node)).toEqual(["default"]);
    expect(await restored.cdx(open.urls[0] ?? "")).toHaveLength(1);
    expect(await restored.cdx(secret.urls[0] ?? "")).toEqual([]);
  });
});
