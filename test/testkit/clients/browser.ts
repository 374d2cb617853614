/** The installed Chromium, headless. It makes no background requests and resolves no host except this machine. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Browser, chromium } from "playwright-core";
import { findChromium } from "../../../node/src/collect/browser/find-chromium.ts";
import { DISABLE_FEATURES_SWITCH } from "../../../node/src/collect/browser/playwright-switches.ts";
import { tempDir } from "../temp-dir.ts";

const QUIET = [
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--disable-quic",
  "--no-first-run",
];
/**
 * Playwright disables storage partitioning. Users' browsers enable it, and need it to start a service worker in a
 * cross-site frame.
 */
const PARTITIONED_STORAGE = DISABLE_FEATURES_SWITCH.replace("ThirdPartyStoragePartitioning,", "");
const THIS_MACHINE = "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost";
const START_MS = 60_000;

const CHROMIUM = await findChromium().catch(() => undefined);

export const hasBrowser = (): boolean => CHROMIUM !== undefined;

/** @param hosts - names that resolve to this machine, and whose certificates are not verified */
export async function openBrowser(
  hosts: readonly string[] = [],
  { resolvesBelowLocalhost = true, chromiumSandbox = false } = {},
): Promise<Browser> {
  const executablePath = await findChromium();
  const belowLocalhost = resolvesBelowLocalhost ? ["EXCLUDE *.localhost"] : [];
  const rules = [...hosts.map((host) => `MAP ${host} 127.0.0.1`), THIS_MACHINE, ...belowLocalhost].join(", ");
  const args = [
    ...QUIET,
    PARTITIONED_STORAGE,
    `--host-resolver-rules=${rules}`,
    ...(hosts.length > 0 ? ["--ignore-certificate-errors"] : []),
  ];
  return chromium.launch({ executablePath, args, chromiumSandbox, timeout: START_MS });
}

/**
 * Runs in a network namespace, whose names it resolves. It verifies no certificates.
 *
 * @param launcher - precedes the command
 */
export async function openBrowserIn(launcher: readonly string[]): Promise<Browser> {
  await using folder = await tempDir("browser");
  const executablePath = join(folder.path, "chromium");
  const command = [...launcher, await findChromium()].map((word) => `'${word}'`).join(" ");
  await writeFile(executablePath, `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o700 });
  const args = [...QUIET, "--no-proxy-server", "--ignore-certificate-errors"];
  return await chromium.launch({ executablePath, args, timeout: START_MS });
}
