/**
 * Mirrors whose files or backups are in the bucket of a real S3 service.
 *
 * @module-tag system
 */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../../testkit/servers/s3-service.ts";

const FULL = { tags: "full", skip: S3_PROGRAM === undefined, timeout: 600_000 };
const sample = (name: string) => sampleFile({ name, pages: 2 });
const [news, secret, withdrawn] = [sample("news"), sample("secret"), sample("withdrawn")];

async function mirrored(cleanUp: AsyncDisposableStack, ofHolder: object) {
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, killable("owner"), killable("holder"));
  await holder.kill();
  await holder.configure(ofHolder);
  await holder.start();
  const copies = { minCopies: 2 };
  await owner.declare({ name: "news", copies }, { name: "secret", access: "Private", custodians: [holder.id], copies });
  await owner.upload("news", news, withdrawn);
  await owner.upload("secret", secret);
  for (const name of ["news", "secret"]) await holder.addMirror(name, owner);
  for (const name of ["news", "secret"]) await untilCopies(owner, name, "Enough");
  return { owner, holder };
}

function untilCopies(owner: MirrorArchive, collection: string, state: string) {
  const stateNow = async () => (await owner.place.ask("copies-show", { collection })).summary.state;
  return owner.until(`the copies of ${collection} to be ${state}`, async () => (await stateNow()) === state);
}

test("a mirror in a bucket is counted, verified and audited, and obeys withdrawals", FULL, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const s3 = cleanUp.use(await s3Bucket());
  const objectStore = { endpoint: s3.endpoint, bucket: s3.name, credentials: s3.secrets.all };
  const { owner, holder } = await mirrored(cleanUp, { objectStore });
  await holder.untilShown("news", withdrawn.urls[0]);
  expect(await holder.shows("secret", secret.urls[0])).toBe(false);
  await owner.place.ask("copies-verify", { collection: "secret" });
  await owner.until("the verification and the audit", async () => {
    const { holders } = await owner.place.ask("copies-show", { collection: "secret" });
    const verification = { state: "done", checked: { files: 1 }, damagedFiles: 0 };
    expect(holders[1]).toMatchObject({ verification, audits: { confirmed: { files: 1 } } });
    return true;
  });
  await owner.api.withdraw(withdrawn.sha256, "news");
  await holder.untilShown("news", withdrawn.urls[0], false);
  expect(await holder.shows("news", news.urls[0])).toBe(true);
});

test("a holder that is restored from its backup keeps a dark copy dark, and catches up", FULL, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { secrets } = cleanUp.use(await s3Bucket());
  const { owner, holder } = await mirrored(cleanUp, { backup: { destination: secrets.all, schedule: "0 0 29 2 *" } });
  const { dataDir } = holder.place;
  expect(await runNodeCommand("backup", "--data", dataDir)).toMatchObject({ exitCode: 0 });
  await holder.kill();
  await untilCopies(owner, "secret", "TooFew");
  await owner.api.withdraw(withdrawn.sha256, "news");
  await owner.kill();

  for (const name of await readdir(dataDir)) if (name !== "keys") await rm(join(dataDir, name), { recursive: true });
  await holder.configure({ restoreFrom: secrets.all });
  await holder.start();
  expect(await holder.stores(secret)).toBe(true);
  expect(await holder.shows("secret", secret.urls[0])).toBe(false);

  await owner.start();
  await holder.untilShown("news", withdrawn.urls[0], false);
  await holder.untilShown("news", news.urls[0]);
  for (const name of ["news", "secret"]) await untilCopies(owner, name, "Enough");
});
