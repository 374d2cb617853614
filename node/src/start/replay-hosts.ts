/**
 * Decides which of the configured hosts for archived pages are used. An unusable setting is ignored and reported, so
 * that it does not prevent startup: readers then get the next mode. Pure.
 */
import { siteOf } from "../collect/crawl/scope/scope.ts";
import { archivedSitesProblem } from "../contract/config/archived-sites-check.ts";
import type { NodeConfig } from "../contract/config/config-schema.ts";
import { pathPrefixOf } from "../contract/config/public-url.ts";
import { type ReplayMode, replayHostProblem } from "../contract/config/replay-mode.ts";
import type { LoadedConfig } from "../platform/config/config.ts";
import { isLocalHost, SiteHosts } from "../web/requests/site-request.ts";

type Settings = Pick<NodeConfig, "archivedSites" | "replayHost" | "publicUrl">;

export function configuredHosts(config: Settings): SiteHosts {
  const { archivedSites, replayHost, publicUrl } = config;
  const ofSites = whySitesAreIgnored(config);
  const ofHost = whyHostIsIgnored(config);
  const isHostUsed = replayHost !== undefined && publicUrl !== undefined && ofHost === undefined;
  return new SiteHosts(
    ofSites === undefined ? archivedSites : undefined,
    pathPrefixOf(publicUrl),
    isHostUsed ? { url: replayHost, archive: publicUrl } : undefined,
    [ofSites, ofHost].filter((problem) => problem !== undefined),
  );
}

/** A standalone archive that has no address for others is read on its own machine, where sites have hosts. */
export function modeOfReaders({ config, embedded }: LoadedConfig, isPublic: boolean): ReplayMode {
  const { publicUrl, listen } = config;
  const isLocal = embedded && publicUrl === undefined && isLocalHost(listen.web ?? "localhost");
  return isLocal ? "SiteHosts" : configuredHosts(config).modeOf(isPublic);
}

/** Site hosts show private collections too, so their scripts must not be able to set cookies for the archive. */
function whySitesAreIgnored({ archivedSites }: Settings): string | undefined {
  if (archivedSites === undefined) return undefined;
  const problem = archivedSitesProblem({ archivedSites });
  if (problem !== undefined) return `archivedSites has no effect: ${problem.path}: ${problem.problem}`;
  const { url, archive } = archivedSites;
  if (siteOf(url.replace("*.", "")) !== siteOf(archive)) return undefined;
  return `archivedSites has no effect, since ${url} and ${archive} have the same registered domain; choose another one for the sites`;
}

/** Browsers that block third-party storage run no service worker in a frame of another registered domain. */
function whyHostIsIgnored(config: Settings): string | undefined {
  const { replayHost, publicUrl = "" } = config;
  if (replayHost === undefined) return undefined;
  const problem = replayHostProblem(config);
  if (problem !== undefined) return `replayHost has no effect: ${problem.problem}`;
  if (siteOf(replayHost) === siteOf(publicUrl)) return undefined;
  return `replayHost has no effect, since ${replayHost} and ${publicUrl} have different registered domains; choose a name in that of the archive`;
}
