import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { testAuthority } from "../../../../test/testkit/servers/certificate-authority.ts";
import { readNodeKeys } from "./key-files.ts";
import { ensureLocalIdentity } from "./local-identity.ts";

const DAY_MS = 86_400_000;
let folder: string;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "identity-"));
});
afterEach(() => rm(folder, { recursive: true }));

const ensure = (now: Date) => ensureLocalIdentity({ keys: folder, accessTokenFile: join(folder, "access-token") }, now);

test("is created once, and not renewed before two thirds of its 90 days have passed", async () => {
  const start = new Date();
  expect(await ensure(start)).toBe(true);
  const first = await readNodeKeys(folder);
  expect(await ensure(new Date(start.getTime() + 59 * DAY_MS))).toBe(false);
  expect((await readNodeKeys(folder)).tls.serial).toBe(first.tls.serial);
});

test("is renewed after that: new service key and certificate, same node", async () => {
  const start = new Date();
  await ensure(start);
  const first = await readNodeKeys(folder);
  expect(await ensure(new Date(start.getTime() + 61 * DAY_MS))).toBe(true);
  const second = await readNodeKeys(folder);
  expect(second.nodeId).toBe(first.nodeId);
  expect(second.tls.serial).not.toBe(first.tls.serial);
  expect(second.delegation.delegation.spki).not.toBe(first.delegation.delegation.spki);
  expect(second.delegation.delegation.not_after - start.getTime()).toBe(151 * DAY_MS);
});

test("is renewed if it was made while the clock was ahead", async () => {
  await ensure(new Date(Date.now() + 10 * DAY_MS));
  expect(await ensure(new Date())).toBe(true);
  expect((await readNodeKeys(folder)).delegation.delegation.not_before).toBeLessThan(Date.now());
});

test("an externally issued certificate is kept, however short its lifetime, while the service key is renewed", async () => {
  const start = new Date();
  await ensure(start);
  const { cert, key } = await (await testAuthority()).issue({ commonName: "archive.example.org", usage: "serverAuth" });
  await writeFile(join(folder, "tls.crt"), cert);
  await writeFile(join(folder, "tls.key"), key);
  expect(await ensure(start)).toBe(false);
  const first = await readNodeKeys(folder);
  expect(await ensure(new Date(start.getTime() + 61 * DAY_MS))).toBe(true);
  const second = await readNodeKeys(folder);
  expect(second.tls.cert).toBe(cert);
  expect(second.delegation.delegation.spki).not.toBe(first.delegation.delegation.spki);
});

test("an externally issued certificate is kept while its key is still missing", async () => {
  const start = new Date();
  await ensure(start);
  const { cert } = await (await testAuthority()).issue({ commonName: "archive.example.org", usage: "serverAuth" });
  await writeFile(join(folder, "tls.crt"), cert);
  await ensure(start);
  expect(await readFile(join(folder, "tls.crt"), "utf8")).toBe(cert);
  await expect(readNodeKeys(folder)).rejects.toThrow("tls.key");
});

test("an access token that a user chose is kept", async () => {
  await writeFile(join(folder, "access-token"), "chosen by a person\n");
  await ensure(new Date());
  expect(await readFile(join(folder, "access-token"), "utf8")).toBe("chosen by a person\n");
});
