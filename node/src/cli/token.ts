/** `archive-node token create|list|revoke`: access tokens for programs and people, with a role. */
import { ROLES, type Role } from "../archive/caller.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { StartError } from "../platform/config/errors.ts";
import type { PersonalToken } from "../web/login/personal-tokens.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { tableOf } from "./table.ts";

const DEFAULT_DAYS = "90";

const COLUMNS: Readonly<Record<string, (token: PersonalToken) => string>> = {
  ID: ({ id }) => id,
  NAME: ({ name }) => name,
  ROLE: ({ grants }) =>
    [
      ...(grants.archive === undefined ? [] : [grants.archive]),
      ...Object.entries(grants.collections ?? {}).map(([collection, role]) => `${role} in ${collection}`),
    ].join(", "),
  EXPIRES: ({ expiresAt }) => expiresAt.slice(0, 10),
};

export async function tokenCreate(input: Input<"token create">): Promise<number> {
  const { data, name, role, collection, days = DEFAULT_DAYS } = input;
  const token = await commandOn(dataFolderOf(data), "token-create", {
    name,
    role: roleOf(role),
    days: daysOf(days),
    ...(collection === undefined ? {} : { collection }),
  });
  process.stdout.write(`${token}\n`);
  process.stderr.write("archive-node: save the token now, it will not be shown again\n");
  return EXIT_CODES.ok;
}

export async function tokenList({ data, json }: Input<"token list">): Promise<number> {
  const tokens = await commandOn(dataFolderOf(data), "token-list", {});
  process.stdout.write(json ? `${JSON.stringify(tokens)}\n` : tableOf(tokens, COLUMNS));
  return EXIT_CODES.ok;
}

export async function tokenRevoke({ data, id }: Input<"token revoke">): Promise<number> {
  await commandOn(dataFolderOf(data), "token-revoke", { id });
  process.stdout.write(`token ${id} revoked\n`);
  return EXIT_CODES.ok;
}

function roleOf(text: string): Role {
  const role = ROLES.find((one) => one === text);
  if (role !== undefined) return role;
  throw new StartError("BAD_USAGE", { reason: `--role: expected one of ${ROLES.join(", ")}` });
}

function daysOf(text: string): number {
  const days = Number(text);
  if (Number.isInteger(days) && days >= 1 && days <= 3650) return days;
  throw new StartError("BAD_USAGE", { reason: "--days: expected a number from 1 to 3650" });
}
