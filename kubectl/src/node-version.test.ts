import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";

const OLDER_NODE = 'data:text/javascript,Object.defineProperty(process.versions, "node", { value: "25.9.0" });';

test("an older Node is refused in one line", () => {
  const args = ["--import", OLDER_NODE, join(import.meta.dirname, "main.ts"), "--version"];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status: 2,
    stdout: "",
    stderr: expect.stringMatching(/^kubectl archive needs Node 26 or newer.*\n$/) as string,
  });
});
