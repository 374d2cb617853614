/** `archive-node replica allow`, for a read replica that refuses readers after a long absence. */
import { archiveCommand } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";

export const COMMANDS: Commands = {
  "replica allow": archiveCommand({
    isLocalOnly: true,
    description:
      "Lets a read replica serve readers although it was down for over five minutes and finds no primary. Run it on that replica, which may then show pages that were withdrawn meanwhile.",
    run: async (_input, { call, show }) => {
      const result = await call("replica-allow", {});
      return show(result, `this member ${result.changed ? "now" : "already"} serves readers\n`);
    },
  }),
};
