/** The role of a process in an archive with several members. Pure. */
import type { NodeConfig } from "../../contract/config/config-schema.ts";

/** The primary ingests files. Read replicas follow its journal and serve read requests. */
export type Member = "primary" | "replica";

/**
 * @param name - of this process among the members
 * @returns `undefined` when the configuration has no members
 */
export function memberOf({ primary }: Pick<NodeConfig, "primary">, name: string | undefined): Member | undefined {
  if (primary === undefined) return undefined;
  return name === undefined || name === "" || name === primary.name ? "primary" : "replica";
}
