/** Finds the Chromium executable on this machine. */
import { constants } from "node:fs";
import { access } from "node:fs/promises";
import { join } from "node:path";
import { browserPod, programLocations } from "../../platform/config/env.ts";
import { CrawlError } from "../crawl/errors.ts";

/** Executable names used by distributions. */
const NAMES = ["chromium", "chromium-browser", "google-chrome-stable", "google-chrome", "chrome"];
/** On macOS, browsers are not on `PATH`. */
const APPLICATIONS = ["Chromium", "Google Chrome"].map((name) => `/Applications/${name}.app/Contents/MacOS/${name}`);

const ROOT = 0;

/** Of a browser on this machine. Chromium refuses to start as root with its sandbox. */
export function hasSandbox(): boolean {
  return process.getuid?.() !== ROOT;
}

/** Checks that a browser is available. One in a pod may still be starting. @throws {CrawlError} `BROWSER_MISSING` */
export async function checkBrowser(): Promise<void> {
  if (browserPod() === undefined) await findChromium();
}

/** @throws {CrawlError} `BROWSER_MISSING` */
export async function findChromium(): Promise<string> {
  const { chromium, folders } = programLocations();
  const paths =
    chromium === undefined
      ? [...folders.flatMap((folder) => NAMES.map((name) => join(folder, name))), ...APPLICATIONS]
      : [chromium];
  for (const place of paths) {
    const isExecutable = await access(place, constants.X_OK).then(
      () => true,
      () => false,
    );
    if (isExecutable) return place;
  }
  throw new CrawlError("BROWSER_MISSING", { place: chromium });
}
