/** `archive-node session login|add|list|remove`: logins that crawls use. */
import type { SavedSession } from "../collect/sessions/saved-sessions.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { StartError } from "../platform/config/errors.ts";
import { type CommandIo, print } from "./command-io.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { readInputText } from "./input-file.ts";
import { tableOf } from "./table.ts";

const CONDITIONS: Readonly<Record<SavedSession["condition"], string>> = {
  usable: "usable",
  expired: "expired",
  refused: "expired: the site asked for another login",
  locked: "locked: encrypted with another key",
};
const COLUMNS: Readonly<Record<string, (row: SavedSession) => string>> = {
  NAME: ({ name }) => name,
  SAVED: ({ savedAt }) => savedAt,
  STATE: ({ condition }) => CONDITIONS[condition],
  HOSTS: ({ hosts }) => hosts.join(" "),
};

/** Opens a browser window in which the user logs in. */
export async function sessionLogin({ data, name, url }: Input<"session login">, io: CommandIo): Promise<number> {
  const dataDir = dataFolderOf(data);
  if (!/^https?:$/.test(URL.parse(url)?.protocol ?? "")) {
    throw new StartError("BAD_USAGE", { reason: "URL: expected an address such as https://example.org/login" });
  }
  const { loginInWindow } = await import("../collect/sessions/login-window.ts");
  await print(io.stderr, "Log in, and close the browser window.\n");
  return saveSession(dataDir, name, JSON.stringify(await loginInWindow(url, io.signal)));
}

export async function sessionAdd({ data, name, file, site }: Input<"session add">): Promise<number> {
  const dataDir = dataFolderOf(data);
  return saveSession(dataDir, name, await readInputText(file), site);
}

async function saveSession(dataDir: string, name: string, exported: string, site?: string): Promise<number> {
  await commandOn(dataDir, "session-save", { name, login: { exported, ...(site === undefined ? {} : { site }) } });
  process.stdout.write(`session ${name} saved\n`);
  return EXIT_CODES.ok;
}

export async function sessionList({ data, json }: Input<"session list">): Promise<number> {
  const rows = await commandOn(dataFolderOf(data), "session-list", {});
  process.stdout.write(json ? `${JSON.stringify(rows)}\n` : tableOf(rows, COLUMNS));
  return EXIT_CODES.ok;
}

export async function sessionRemove({ data, name }: Input<"session remove">): Promise<number> {
  await commandOn(dataFolderOf(data), "session-remove", { name });
  process.stdout.write(`session ${name} removed\n`);
  return EXIT_CODES.ok;
}
