/** Chooses the archive's public address from the command line and the configuration. Pure. */
import type { NodeConfig } from "../../contract/config-schema.ts";
import { publicUrlProblem } from "../../contract/public-url.ts";
import { StartError } from "./errors.ts";

/**
 * @param option - the value of `--public-url`
 * @returns an origin, without a final slash
 * @throws {StartError} `BAD_USAGE`
 */
export function publicOriginOf(
  { publicUrl, archivedSites }: Pick<NodeConfig, "publicUrl" | "archivedSites">,
  option: string | undefined,
): Pick<NodeConfig, "publicUrl"> {
  const problem = option === undefined ? undefined : publicUrlProblem({ publicUrl: option })?.problem;
  if (problem !== undefined) throw new StartError("BAD_USAGE", { reason: `--public-url ${option}: ${problem}` });
  const address = option ?? publicUrl ?? archivedSites?.archive;
  // An invalid `archivedSites` has no effect, and is reported with the listeners.
  if (address === undefined || publicUrlProblem({ publicUrl: address }) !== undefined) return {};
  return { publicUrl: new URL(address).origin };
}
