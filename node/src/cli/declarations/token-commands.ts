/** Declares the commands for access tokens. */
import { DATA, type Declarations, JSON_OUTPUT } from "./declaration.ts";

export const TOKEN_COMMANDS = {
  "token create": {
    description: "Creates an access token for a program or a person, and prints it once. Needs a running node.",
    operands: ["NAME"],
    options: {
      ...DATA,
      "--role ROLE": { required: "`reader`, `contributor` or `administrator`." },
      "--collection NAME": "Limit the token to this collection. Default: the whole archive.",
      "--days N": "Days until it expires. Default: 90.",
    },
  },
  "token list": {
    description: "Lists access tokens, without the secrets. Needs a running node.",
    options: { ...DATA, ...JSON_OUTPUT },
  },
  "token revoke": {
    description: "Revokes an access token and ends the logins that used it. Needs a running node.",
    operands: ["ID"],
    options: DATA,
  },
} as const satisfies Declarations;
