/** A site that consists of files, in one folder for each host. */
import { cp } from "node:fs/promises";
import { join } from "node:path";
import { cachedFolder, type Files, npmPackages, writeFiles } from "./packages.ts";
import { type FileMaker, serveFiles } from "./servers.ts";
import type { Site } from "./site.ts";

/** Has npm packages at `/npm/NAME/`. */
export const CDN_HOST = "cdn.packages.example";

export function staticSite(site: Omit<Site, "serve">, make?: FileMaker): Site {
  return { ...site, serve: (folder) => serveFiles(folder, site.hosts, make) };
}

/**
 * Installs written pages that load an npm package from the CDN.
 *
 * @param pin - `name@version`
 * @param copies - further folders of the site, and where to copy each from
 */
export async function installWithCdn(
  pin: string,
  files: Files,
  copies: Readonly<Record<string, string>> = {},
): Promise<string> {
  const name = pin.slice(0, pin.lastIndexOf("@"));
  const folders = { ...copies, [`${CDN_HOST}/npm/${name}`]: join(await npmPackages([pin]), name) };
  return cachedFolder(name.replace(/^.*\//, ""), [folders, files], async (folder) => {
    for (const [to, from] of Object.entries(folders)) await cp(from, join(folder, to), { recursive: true });
    await writeFiles(folder, files);
  });
}

export const cdnUrl = (path: string): string => `https://${CDN_HOST}/npm/${path}`;
