/**
 * `archive-node primary confirm`. A primary stops writing when neither the operator nor the replica that would succeed it
 * confirms that it is still the primary. If both are unreachable, an administrator can give the confirmation with this command.
 */
import { archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";

export const COMMANDS: Commands = {
  "primary confirm": archiveCommand({
    description:
      "Lets a primary accept changes although neither the operator nor its successor confirms it. First make sure that no other pod has become the primary. The effect ends with the next confirmation or restart.",
    run: async (_input, { call, show }) => {
      const result = await call("primary-confirm", {});
      return show(result, `the primary ${result.changed ? "now" : "already"} accepts changes\n`);
    },
  }),
};
