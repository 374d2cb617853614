import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { SecretStore } from "./secret-store.ts";

const INTACT = JSON.stringify({ kind: "login", id: "intact", changedMs: 1, sealed: "text" });

test.each([
  ["is cut off", `[${INTACT}`, ["new"]],
  ["is empty", "", ["new"]],
  ["has a damaged entry", `[${INTACT},{"kind":"login"}]`, ["intact", "new"]],
])("a file that %s is kept and reported, also after a restart", async (_name, text, ids) => {
  await using dir = await tempDir("secrets");
  const file = dataFiles(dir.path).secrets;
  await writeFile(file, text);
  await new SecretStore(dir.path, () => []).put("login", "new", { sealed: "text" });
  const restarted = new SecretStore(dir.path, () => []);
  expect((await restarted.all()).map(({ id }) => id)).toEqual(ids);
  expect(await readFile(`${file}.damaged`, "utf8")).toBe(text);
  expect(restarted.damage).toContain(`${file}.damaged`);
  await rm(`${file}.damaged`);
  expect(restarted.damage).toBeUndefined();
});

test("the separate files of earlier releases are read, and merged at the first change", async () => {
  await using dir = await tempDir("secrets");
  await writeFile(join(dir.path, "saved-sessions.json"), JSON.stringify([["club", { sealed: "a", savedMs: 1 }]]));
  await writeFile(join(dir.path, "proxy-passwords.json"), JSON.stringify([["walls", "b"]]));
  await new SecretStore(dir.path, () => []).put("source", "new", { sealed: "c" });
  expect(await readdir(dir.path)).toEqual(["secrets.json"]);
  expect(await new SecretStore(dir.path, () => []).all()).toMatchObject([
    { kind: "login", id: "club", sealed: "a" },
    { kind: "crawl", id: "walls", sealed: "b" },
    { kind: "source", id: "new", sealed: "c" },
  ]);
});
