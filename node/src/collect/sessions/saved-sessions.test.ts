/** Logins in their file: who can read them, and for which sites they are. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { SecretStore } from "../../archive/secrets/secret-store.ts";
import { SavedSessions } from "./saved-sessions.ts";

const NOW_MS = Date.UTC(2026, 11, 24);
const DAY_S = 86_400;
const cookies = (host: string, expires: number) => `${host}\tFALSE\t/\tTRUE\t${expires}\tsid\tk3J9x0Qm2Zp7\n`;

function sessionsIn(folder: string, key: string): SavedSessions {
  const secrets = new SecretStore(folder, () => [Buffer.alloc(32, key)]);
  return new SavedSessions({ secrets, nowMs: () => NOW_MS, changed: () => {} });
}

test("a login is encrypted, and can be used only with its key", async () => {
  await using folder = await tempDir("sessions");
  const sessions = sessionsIn(folder.path, "key");
  await sessions.save("club", cookies("www.example.org", 0));
  expect(await readFile(join(folder.path, "secrets.json"), "utf8")).not.toMatch(/k3J9x0Qm2Zp7|example/);
  expect((await sessionsIn(folder.path, "key").stateOf("club"))?.cookies[0]?.value).toBe("k3J9x0Qm2Zp7");
  const withOtherKey = sessionsIn(folder.path, "another one");
  expect(await withOtherKey.stateOf("club")).toBeUndefined();
  expect(await withOtherKey.list()).toMatchObject([{ name: "club", hosts: [], condition: "locked" }]);
});

test("a login applies to its site until its cookies expire", async () => {
  await using folder = await tempDir("sessions");
  const sessions = sessionsIn(folder.path, "key");
  await sessions.save("club", cookies("www.example.org", NOW_MS / 1_000 + DAY_S));
  await sessions.save("old", cookies("example.org", NOW_MS / 1_000 - DAY_S));
  await sessions.check("club", "https://example.org/members");
  await expect(sessions.check("club", "https://example.com/")).rejects.toThrow("it has no cookies for example.com");
  await expect(sessions.check("old", "https://example.org/")).rejects.toThrow("it has expired");
  await expect(sessions.check("none", "https://example.org/")).rejects.toThrow("no saved session");
  await expect(sessions.save("../club", cookies("example.org", 0))).rejects.toThrow("is not a valid session name");
  expect(await sessions.list()).toMatchObject([{ condition: "usable" }, { condition: "expired" }]);
});
