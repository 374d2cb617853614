/** `archive-node session login|add|list|remove`: logins that crawls use. */
import type { SavedSession } from "../../collect/sessions/saved-sessions.ts";
import { EXIT_CODES } from "../../contract/exit-codes.ts";
import { StartError } from "../../platform/config/errors.ts";
import { decodeSavedText } from "../../platform/url-lists/saved-text.ts";
import { type CommandIo, print } from "./command-io.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import { readInput } from "./input-file.ts";
import { parseCommandArgs } from "./options.ts";
import { tableOf } from "./table.ts";

const CONDITIONS: Readonly<Record<SavedSession["condition"], string>> = {
  usable: "usable",
  expired: "expired",
  refused: "expired: the site asked for another login",
  locked: "locked: the access token has changed",
};
const COLUMNS: Readonly<Record<string, (row: SavedSession) => string>> = {
  NAME: ({ name }) => name,
  SAVED: ({ savedAt }) => savedAt,
  STATE: ({ condition }) => CONDITIONS[condition],
  HOSTS: ({ hosts }) => hosts.join(" "),
};

/** Opens a browser window in which the user logs in. */
export async function sessionLogin(args: readonly string[], io: CommandIo): Promise<number> {
  const { values, operands } = parseCommandArgs(args, { values: ["data"], operands: ["NAME", "URL"] });
  const [name = "", url = ""] = operands;
  const dataDir = dataFolderOf(values.data);
  if (!/^https?:$/.test(URL.parse(url)?.protocol ?? "")) {
    throw new StartError("BAD_USAGE", { reason: "URL: expected an address such as https://example.org/login" });
  }
  const { loginInWindow } = await import("../../collect/sessions/login-window.ts");
  await print(io.stderr, "Log in, and close the browser window.\n");
  return saveSession(dataDir, name, JSON.stringify(await loginInWindow(url, io.signal)));
}

export async function sessionAdd(args: readonly string[]): Promise<number> {
  const { values, operands } = parseCommandArgs(args, { values: ["data", "site"], operands: ["NAME", "FILE"] });
  const [name = "", file = ""] = operands;
  const dataDir = dataFolderOf(values.data);
  return saveSession(dataDir, name, decodeSavedText(await readInput(file)), values.site);
}

async function saveSession(dataDir: string, name: string, exported: string, site?: string): Promise<number> {
  await commandOn(dataDir, "session-save", { name, login: { exported, ...(site === undefined ? {} : { site }) } });
  process.stdout.write(`session ${name} saved\n`);
  return EXIT_CODES.ok;
}

export async function sessionList(args: readonly string[]): Promise<number> {
  const { values, flags } = parseCommandArgs(args, { values: ["data"], flags: ["json"] });
  const rows = await commandOn(dataFolderOf(values.data), "session-list", {});
  process.stdout.write(flags.json ? `${JSON.stringify(rows)}\n` : tableOf(rows, COLUMNS));
  return EXIT_CODES.ok;
}

export async function sessionRemove(args: readonly string[]): Promise<number> {
  const { values, operands } = parseCommandArgs(args, { values: ["data"], operands: ["NAME"] });
  const [name = ""] = operands;
  await commandOn(dataFolderOf(values.data), "session-remove", { name });
  process.stdout.write(`session ${name} removed\n`);
  return EXIT_CODES.ok;
}
