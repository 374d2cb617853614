/** Resolves a shortened host name by a look-up in the index, so that no pod has to store such names. */
import type { AccessPolicy } from "../../archive/access.ts";
import type { OriginService } from "../../archive/captured-origins.ts";
import { ALL_ARCHIVES } from "../../contract/replay-path.ts";
import { type ArchivedSite, type ShortenedLabel, siteDigest } from "../../contract/site-host.ts";

export interface SiteIndex {
  readonly access: AccessPolicy;
  readonly origins: OriginService;
}

/** Whether the reader may see the site is decided later, as for every other host. */
const EVERY_COLLECTION = { kind: "token" } as const;

export async function findShortened(
  { keyPrefix, digest }: ShortenedLabel,
  { access, origins }: SiteIndex,
  signal: AbortSignal,
): Promise<Omit<ArchivedSite, "timestamp"> | undefined> {
  const view = access.view(EVERY_COLLECTION, ALL_ARCHIVES);
  for await (const captured of origins.startingWith(view, keyPrefix, signal)) {
    for (const origin of variantsOf(captured)) {
      const collection = view.collections.find((name) => siteDigest(name, origin) === digest);
      if (collection !== undefined) return { collection, origin };
    }
  }
  return undefined;
}

/** The index has the same key for these, so a link to any of them leads to the captures. */
function variantsOf(origin: string): ReadonlySet<string> {
  const host = origin.replace(/^[a-z]+:\/\//, "");
  const bare = host.replace(/^www\d*\./, "");
  return new Set([host, bare, `www.${bare}`].flatMap((name) => [`https://${name}`, `http://${name}`]));
}
