/**
 * Backups and restores on request, with a real S3 service. The tests build on each other.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { BackupRequests } from "../../../node/src/contract/admin/backup-requests.ts";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { type S3Bucket, s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";

/** No scheduled backup starts. */
const schedule = "0 0 29 2 *";
const file = (name: string) => sampleFile({ name, pages: 2 });
const kept = file("kept");
const withdrawnLater = file("withdrawnlater");
const withdrawnThere = file("withdrawnthere");
const newer = file("newer");
const [hidden = "", visible = ""] = kept.urls;

describe.skipIf(S3_PROGRAM === undefined)("with a bucket", () => {
  const cleanUp = new AsyncDisposableStack();
  let s3: S3Bucket;
  let source: { readonly nodeId: string; readonly older: string; readonly newest: string };

  beforeAll(async () => {
    s3 = cleanUp.use(await s3Bucket());
  });
  afterAll(() => cleanUp.disposeAsync());

  async function archiveWith(settings: Partial<NodeConfig>) {
    const archive = await operatedArchive(1, { ...settings, primary: undefined as never });
    const [member] = archive.members as [OperatedMember];
    const request = (requests: BackupRequests) => archive.publish({ requests });
    const command = (...args: readonly string[]) => runCommandInProcess(...args, "--data", member.place.dataDir);
    return { ...archive, ...member, request, command };
  }

  test("each request makes one backup, and the status lists them", async () => {
    await using node = await archiveWith({ backup: { destination: s3.secrets.all, schedule } });
    const api = await node.start();
    const backUp = async (request: string) => {
      await node.request({ backup: request });
      const { backup } = await node.until("the backup", ({ backup: { requested } = {} }) => {
        return requested?.request === request && requested.state === "Succeeded";
      });
      return backup?.requested?.backup ?? "";
    };
    for (const { bytes } of [kept, withdrawnLater, withdrawnThere]) await api.upload(bytes);
    const withdrawnBefore = file("withdrawnbefore");
    await api.upload(withdrawnBefore.bytes);
    await api.withdraw(withdrawnBefore.sha256);
    const older = await backUp("first");
    await api.upload(newer.bytes);
    await api.withdraw(withdrawnLater.sha256);
    await api.send("POST", "/api/v1/collections/default/withdrawn-pages", { address: hidden, reason: "personal data" });
    const newest = await backUp("second");
    source = { nodeId: node.place.node.nodeId, older, newest };

    await node.place.end();
    await node.start();
    const { backup } = await node.until("its status", () => true);
    expect(backup).toMatchObject({ available: [newest, older], requested: { request: "second", state: "Succeeded" } });
    const listed: unknown = JSON.parse((await node.command("backups", "--json")).stdout);
    const row = { archive: source.nodeId, files: 3, isUncontinued: false };
    expect(listed).toEqual([newest, older].map((name) => ({ ...row, backup: name, isDefault: name === newest })));
    expect((await node.command("backup", "drill")).stdout).toMatch(/files verified: 3 .* captures replayed: 6/);
  });

  test("a new archive is restored from a selected backup, without what was withdrawn later", async () => {
    await using node = await archiveWith({ restoreFrom: s3.secrets.all, restoreBackup: source.older });
    const api = await node.start();
    expect(await api.hashes()).toEqual([withdrawnThere.sha256, kept.sha256]);
    expect((await api.upload(withdrawnLater.bytes)).status).toBe(409);
    expect(await api.cdx(hidden)).toEqual([]);
    expect(await api.cdx(visible)).toHaveLength(1);
  });

  test("a restore into an existing archive adds what is missing, once, and respects withdrawals", async () => {
    await using node = await archiveWith({ backup: { destination: s3.secrets.all, schedule } });
    let api = await node.start();
    const own = file("own");
    for (const { bytes } of [own, withdrawnThere]) await api.upload(bytes);
    await api.withdraw(withdrawnThere.sha256);
    const ended = async (state: string) => (await node.until(state, ({ restore }) => restore?.state === state)).restore;

    await node.request({ restore: { request: "a", backup: "2020-01-01T00:00:00Z" } });
    expect((await ended("Failed"))?.message).toContain(`such as ${source.older}, ${source.newest}`);
    await node.request({ restore: { request: "a", backup: source.older } });
    const result = { request: "a", backup: source.older, missing: 1, added: 1, withdrawn: 2, failed: 0 };
    expect(await ended("Succeeded")).toMatchObject(result);
    expect(await api.hashes()).toEqual([kept.sha256, own.sha256]);
    expect(await api.cdx(hidden)).toEqual([]);
    expect(await api.cdx(visible)).toHaveLength(1);

    await node.place.end();
    api = await node.start();
    // A second run would have added nothing.
    expect(await ended("Succeeded")).toMatchObject(result);

    const object = `files/${source.nodeId}/${newer.sha256}`;
    await s3.put(object, Buffer.alloc(newer.bytes.length));
    const damaged = await node.command("restore");
    expect(damaged.stderr).toContain(`${newer.sha256} is damaged in the backup`);
    expect(damaged.exitCode).not.toBe(0);
    await s3.put(object, Buffer.from(newer.bytes));
    const { exitCode, stdout } = await node.command("restore", "--from", s3.secrets.all, "--archive", source.nodeId);
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining("1 files added, 1 withdrawn, 0 failed")]);
    expect(await api.cdx(newer.urls[0] ?? "")).toHaveLength(1);
  });
});
