/** Checks that the `archivedSites` addresses are valid URLs, which the configuration schema cannot express. */
import type { NodeConfig } from "./config-schema.ts";

/** Returns the JSON pointer and problem of the first invalid URL, such as one with a port above 65535. */
export function archivedSitesProblem({
  archivedSites,
}: Pick<NodeConfig, "archivedSites">): { readonly path: string; readonly problem: string } | undefined {
  if (archivedSites === undefined) return undefined;
  const { url, archive } = archivedSites;
  const addresses = { url: url.replace("*.", ""), archive };
  const [member] = Object.entries(addresses).find(([, address]) => !URL.canParse(address)) ?? [];
  if (member === undefined) return undefined;
  return { path: `/archivedSites/${member}`, problem: "use a URL with a valid host and a port up to 65535" };
}
