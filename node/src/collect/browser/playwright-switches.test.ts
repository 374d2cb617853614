/** Compares the Chromium switches of a browser pod with those that Playwright passes. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { chromium } from "playwright-core";
import { expect, test } from "vitest";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { PLAYWRIGHT_SWITCHES } from "./playwright-switches.ts";

/** Switches for connection and isolation, which differ between a pod and this machine. */
const OF_THE_PLACE = /^--(?:headless|no-sandbox|user-data-dir=.*|remote-debugging-pipe|no-startup-window)$/;

test("a browser pod uses the same switches as Playwright", async () => {
  const folder = await tempDir("playwright-switches");
  const program = join(folder.path, "program");
  const given = join(folder.path, "given");
  await writeFile(program, `#!/bin/sh\nprintf '%s\\n' "$@" >'${given}'\n`, { mode: 0o755 });
  await expect(chromium.launch({ executablePath: program })).rejects.toThrow();
  const switches = (await readFile(given, "utf8")).trim().split("\n");
  expect(new Set(PLAYWRIGHT_SWITCHES)).toEqual(new Set(switches.filter((one) => !OF_THE_PLACE.test(one))));
  await folder.remove();
});
