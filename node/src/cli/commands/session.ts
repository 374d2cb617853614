/** `archive-node session login|add|list|remove`: logins that crawls use. */

import type { SavedSession } from "../../collect/sessions/saved-sessions.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { type ArchiveIo, archiveCommand, changing, listing } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import type { Commands } from "../declaration.ts";
import { readInputText } from "../input-file.ts";
import { given } from "../option-values.ts";

const CONDITIONS: Readonly<Record<SavedSession["condition"], string>> = {
  usable: "usable",
  expired: "expired",
  refused: "expired: the site asked for another login",
  locked: "locked: encrypted with another key",
};
export const COMMANDS: Commands = {
  "session login": archiveCommand({
    description:
      "Opens a browser window in which you log in to a site, and saves the login for crawls when you close it. " +
      "Replaces an existing session with this name.",
    operands: ["NAME", "URL"],
    isInterruptible: true,
    run: async ({ name, url }, io) => {
      // Fails before the user logs in, if no archive is named.
      io.target();
      if (!/^https?:$/.test(URL.parse(url)?.protocol ?? "")) {
        throw badUsage("URL: expected an address such as https://example.org/login");
      }
      const { loginInWindow } = await import("../../collect/sessions/login-window.ts");
      warn("Log in, and close the browser window.");
      return saveSession(io, name, JSON.stringify(await loginInWindow(url, io.signal)));
    },
  }),
  "session add": archiveCommand({
    description:
      "Saves a login exported from another browser: `cookies.txt`, cookies as JSON, a Playwright storage state, " +
      "a `Cookie` header, or a request copied as cURL. `-` reads it from standard input.",
    operands: ["NAME", "FILE"],
    options: { "--site URL": "Site to which the cookies of a `Cookie` header belong." },
    run: async ({ name, file, site }, io) => saveSession(io, name, await readInputText(file), site),
  }),
  "session list": archiveCommand({
    description: "Lists saved sessions, and which of them have expired. Never prints cookies.",
    run: listing("session-list", {
      NAME: "name",
      SAVED: "savedAt",
      STATE: ({ condition }) => CONDITIONS[condition],
      HOSTS: ({ hosts }) => hosts.join(" "),
    }),
  }),
  "session remove": archiveCommand({
    hasPreview: true,
    description: "Deletes a saved session.",
    operands: ["NAME"],
    run: changing("session-remove", ({ name }) => `session ${name} removed`),
  }),
};

async function saveSession({ call, say }: ArchiveIo, name: string, exported: string, site?: string): Promise<number> {
  await call("session-save", { name, login: { exported, ...given({ site }) } });
  return say(`session ${name} saved`);
}
