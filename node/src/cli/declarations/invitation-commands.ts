/** Declares the commands for invitations. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

const NAME = { "--name TEXT": "A local name for the other archive. Default: the name that it announces." } as const;

export const INVITATION_COMMANDS = {
  "peer invite": {
    description:
      "Prints an invitation for another archive. Whoever accepts it first becomes a trusted peer, so send it privately. Needs a running node.",
    options: {
      ...DATA,
      ...NAME,
      "--expires TIME": "How long it is valid, at most `90d`. Default: `7d`.",
      "--offer COLLECTION...":
        "Ask the invitee to mirror this collection. If it is restricted, the invitee becomes a custodian, whose administrators can read its files.",
    },
  },
  "peer accept": {
    description:
      "Accepts an invitation, so that both archives trust each other. Without `INVITATION` or with `-`, it reads standard input. It shows who invites, and asks first in a terminal. Needs a running node.",
    operands: ["[INVITATION...]"],
    options: {
      ...DATA,
      ...NAME,
      "--mirror": "Also mirror the collections that the invitation offers.",
      "--yes": "Do not ask.",
      "--dry-run": "Only show who invites.",
    },
  },
  "peer invitations": {
    description: "Lists the invitations of this archive, and who has used them.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "peer revoke": {
    description:
      "Revokes an invitation that has not been used. `ID` is from `peer invitations`, or the invitation itself.",
    operands: ["ID"],
    options: DATA,
  },
} as const satisfies Declarations;
