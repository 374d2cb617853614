import { readFile, rm, writeFile } from "node:fs/promises";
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
