/** A recovery key that peers do not know would lose the identity, so it is rejected before anything is written. */
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readNodeKeys } from "../federation/identity/key-files.ts";
import { OwnRecord } from "../federation/peers/own-record.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { protectIdentityIn, recoverIdentityIn, rotateIdentityIn } from "./identity-folder.ts";
import { localFilesOf, nodeIdIn } from "./stopped/stopped-identity.ts";

/** What a node that runs on the folder announces to its peers. */
async function tells(dataDir: string): Promise<void> {
  const keys = await readNodeKeys(localFilesOf(dataDir).keys);
  const endpoint = () => "https://node.example";
  const own = { file: dataFiles(dataDir).ownRecord, keys: () => keys, endpoint, nowMs: () => Date.now() };
  await new OwnRecord({ ...own, capabilities: [], program: "1" }).current();
}

test("an identity can be protected or moved only with the recovery key that peers know", async () => {
  const folder = await mkdtemp(join(tmpdir(), "recovery-"));
  const data = join(folder, "data");
  const known = join(folder, "known.pem");
  const other = join(folder, "other.pem");
  const refused = expect.objectContaining({ code: "BAD_USAGE" }) as Error;
  try {
    const first = await protectIdentityIn(data, known);
    await tells(data);
    await expect(protectIdentityIn(data, other)).rejects.toThrow(refused);
    expect(await readdir(folder)).not.toContain("other.pem");
    expect(await protectIdentityIn(data, known)).toBe(first);

    const second = (await rotateIdentityIn(data)).new;
    await protectIdentityIn(data, other);
    await tells(data);
    await expect(recoverIdentityIn(data, known, undefined)).rejects.toThrow(refused);
    expect(await nodeIdIn(data)).toBe(second);
    expect((await recoverIdentityIn(data, other, undefined)).old).toBe(second);
  } finally {
    await rm(folder, { recursive: true });
  }
});
