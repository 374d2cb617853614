/** The ways in which readers see archived pages, and what the configuration needs for each. Pure. */
import type { NodeConfig } from "./config-schema.ts";

/** Best first. */
export const REPLAY_MODES = ["SiteHosts", "ReplayHost", "Rewriting"] as const;
export type ReplayMode = (typeof REPLAY_MODES)[number];

/** For administrators: what each mode means, and what the next better one needs. */
export const REPLAY_ADVICE: Readonly<Record<ReplayMode, string>> = {
  SiteHosts: "Readers see each archived site on its own host.",
  ReplayHost:
    "Readers see public collections on the replay host, and others with rewritten URLs. To give each site its own host, " +
    "set archivedSites: it needs a second registered domain with wildcard DNS and a wildcard certificate.",
  Rewriting:
    "Readers on other machines see pages with rewritten URLs, in which many web applications fail. To improve that, " +
    "set replayHost: it needs one more host name in the archive's domain.",
};

/** Browsers run service workers over plain HTTP only for these names. */
const ORIGIN = /^(?:https:\/\/[a-z0-9.-]+|http:\/\/[a-z0-9.-]+\.localhost)(?::\d+)?\/?$/;

/**
 * The mode of readers on other machines.
 *
 * @param settings - those that are in effect
 * @param isPublic - everybody may read the collection
 */
export function replayModeOf(
  settings: { readonly archivedSites?: unknown; readonly replayHost?: unknown },
  isPublic = true,
): ReplayMode {
  if (settings.archivedSites !== undefined) return "SiteHosts";
  return settings.replayHost !== undefined && isPublic ? "ReplayHost" : "Rewriting";
}

/** Checks `replayHost`, except for its registered domain, which needs the list of public suffixes. */
export function replayHostProblem({
  replayHost,
  publicUrl,
}: Pick<NodeConfig, "replayHost" | "publicUrl">): { readonly path: string; readonly problem: string } | undefined {
  const problem = replayHost === undefined ? undefined : addressProblem(replayHost, URL.parse(publicUrl ?? ""));
  return problem === undefined ? undefined : { path: "/replayHost", problem };
}

function addressProblem(text: string, archive: URL | null): string | undefined {
  const url = ORIGIN.test(text) ? URL.parse(text) : null;
  if (url === null) return "write a URL without a path, such as https://replay.example.org";
  if (archive === null) return "it needs the public URL of the archive: set that too";
  // Cookies do not distinguish ports.
  if (url.hostname === archive.hostname) return "use another host name than that of the archive";
  return url.protocol === archive.protocol ? undefined : "use the same scheme as in the public URL of the archive";
}
