/** Sends the command of a user to a running node of any release, so that none of its options is ignored. */
import { PREVIEW_SUFFIX, STRICT_SUFFIX } from "../../contract/operation-calls.ts";
import { OperationError } from "../../operations/errors.ts";
import { callRunningNode } from "./control-client.ts";
import type { LenientRelease } from "./released-fields.ts";

/** Newest first: a command that only reads, and that no earlier release has. */
const FIRST_COMMANDS = { "39c6209b": "trash-list", "9619e632": "peer-self", d9011c4e: "token-list" } as const;

/** Returns and throws like `callRunningNode`. */
export const callStrictly: typeof callRunningNode = async (dataDir, name, input) => {
  if (JSON.stringify(input) === "{}") return callRunningNode(dataDir, name, input);
  try {
    return await callRunningNode(dataDir, `${name}${STRICT_SUFFIX}` as typeof name, input);
  } catch (error) {
    if (refusalCode(error) !== "COMMAND_UNKNOWN") throw error;
  }
  const { ignoredField } = await import("./released-fields.ts");
  const field = ignoredField(await releaseOn(dataDir), name.replace(PREVIEW_SUFFIX, ""), input);
  if (field !== undefined) throw new OperationError("OPTION_UNSUPPORTED", { field });
  return callRunningNode(dataDir, name, input);
};

/** These releases all have the same version number. A read replica responds for its primary. */
async function releaseOn(dataDir: string): Promise<LenientRelease> {
  for (const [release, command] of Object.entries(FIRST_COMMANDS)) {
    try {
      if ((await callRunningNode(dataDir, command, {})) !== undefined) return release as LenientRelease;
    } catch (error) {
      if (refusalCode(error) !== "COMMAND_UNKNOWN") throw error;
    }
  }
  return "6c026ec4";
}

function refusalCode(error: unknown): unknown {
  return ((error as Error).cause as { readonly code?: unknown } | undefined)?.code;
}
