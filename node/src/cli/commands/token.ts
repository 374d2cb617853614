/** `archive-node token create|list|revoke`: access tokens for programs and people, with a role. */

import { ROLES } from "../../archive/caller.ts";
import { archiveCommand, listing } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { given, numberOf, oneOf } from "../option-values.ts";
import { columnsOf } from "../table.ts";

const DEFAULT_DAYS = "90";

export const COMMANDS: Commands = {
  "token create": archiveCommand({
    description: "Creates a personal token for a program or a person, and prints it once. Needs a running node.",
    operands: ["NAME"],
    options: {
      "--role ROLE": { required: "`reader`, `contributor` or `administrator`." },
      "--collection NAME": "Limit the token to this collection. Default: the whole archive.",
      "--days N": "Days until it expires. Default: 90.",
    },
    run: async ({ name, role, collection, days = DEFAULT_DAYS }, { call, show }) => {
      const wanted = {
        name,
        role: oneOf("--role", ROLES, role),
        days: numberOf("--days", days, 1, 3650),
        ...given({ collection }),
      };
      const { token, isShortened, expiresAt } = await call("token-issue", wanted);
      const shortened =
        isShortened &&
        `archive-node: the token expires at ${expiresAt}, earlier than asked, because your own token ends then`;
      return show({ token }, token, "archive-node: save the token now, it will not be shown again", shortened);
    },
  }),
  "token list": archiveCommand({
    description: "Lists personal tokens, without the secrets. Needs a running node.",
    run: listing("token-list", {
      ...columnsOf("id", "name"),
      ROLE: ({ grants }) =>
        [
          ...(grants.archive === undefined ? [] : [grants.archive]),
          ...Object.entries(grants.collections ?? {}).map(([collection, role]) => `${role} in ${collection}`),
        ].join(", "),
      EXPIRES: ({ expiresAt }) => expiresAt.slice(0, 10),
    }),
  }),
  "token revoke": archiveCommand({
    hasPreview: true,
    description: "Revokes a personal token and those created with it, and ends their logins. Needs a running node.",
    operands: ["ID"],
    run: async ({ id }, { call, say }) => {
      const { alsoRevoked, scheduledCrawls, scheduledSitesIn } = await call("token-revoke", { id });
      const others = (alsoRevoked ?? []).map((one) => `\ntoken ${one.id} revoked with it: ${JSON.stringify(one.name)}`);
      const crawls = (scheduledCrawls ?? []).map((crawl) => `\nthe scheduled crawl ${crawl}, which it saved, goes on`);
      const sites = (scheduledSitesIn ?? []).map(
        (name) => `\nthe scheduled sites that it saved in ${name} are still crawled`,
      );
      return say(`token ${id} revoked${[...others, ...crawls, ...sites].join("")}`);
    },
  }),
};
