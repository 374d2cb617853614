/** Chooses the archive's public address from the command line and the configuration. Pure. */
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import { pathPrefixOf, publicUrlProblem } from "../../contract/config/public-url.ts";
import { StartError } from "./errors.ts";

/**
 * It is never derived from other settings, such as `archivedSites.archive`: an archive may have several addresses, and
 * its OpenID provider may know another one.
 *
 * @param option - the value of `--public-url`
 * @returns an origin and perhaps a path, without a final slash
 * @throws {StartError} `BAD_USAGE`
 */
export function publicOriginOf(
  { publicUrl }: Pick<NodeConfig, "publicUrl">,
  option: string | undefined,
): Pick<NodeConfig, "publicUrl"> {
  const problem = option === undefined ? undefined : publicUrlProblem({ publicUrl: option })?.problem;
  if (problem !== undefined) throw new StartError("BAD_USAGE", { reason: `--public-url ${option}: ${problem}` });
  const address = option ?? publicUrl;
  return address === undefined ? {} : { publicUrl: new URL(address).origin + pathPrefixOf(address) };
}
