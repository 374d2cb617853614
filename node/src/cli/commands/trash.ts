/** `archive-node trash list|restore|erase`: deleted files and collections that can be restored. */
import { parseHash } from "../../contract/input/hash-input.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, listing } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { printable } from "../printable.ts";

const DONE = { restore: "restored", erase: "erased" } as const;
const UNCHANGED = { restore: "is not in the trash, and needs no restore", erase: "was erased before" } as const;

const change = (action: keyof typeof DONE, description: string) =>
  archiveCommand({
    description,
    hasPreview: true,
    removesCopies: action === "erase",
    operands: ["COLLECTION"],
    options: { "--file HASH": "A file of the collection. Default: the whole collection, if that is in the trash." },
    run: async ({ collection, file }, { call, say }) => {
      const report = (what: string, isChanged: boolean) => say(`${what} ${(isChanged ? DONE : UNCHANGED)[action]}`);
      if (file === undefined)
        return report(`collection ${collection}`, await call(`trash-${action}-collection`, { collection }));
      const hash = parseHash(file);
      if (hash === undefined) throw badUsage(`--file: "${file}" is not a file hash: see archive-node trash list`);
      return report(
        `file ${hash} of collection ${collection}`,
        await call(`trash-${action}-file`, { collection, hash }),
      );
    },
  });

export const COMMANDS: Commands = {
  "trash list": archiveCommand({
    description: "Lists the deleted files and collections that can be restored, and when they are erased.",
    run: listing("trash-list", {
      COLLECTION: "collection",
      FILE: ({ hash, files }) => hash ?? `(all ${files})`,
      NAME: ({ filename = "-" }) => printable(filename),
      BYTES: "bytes",
      DELETED: "deletedAt",
      "KEPT UNTIL": ({ eraseAt = "you decide" }) => eraseAt,
    }),
  }),
  "trash restore": change("restore", "Restores a collection or a file from the trash."),
  "trash erase": change(
    "erase",
    "Erases a collection or a file in the trash at once. This cannot be undone without a backup or a mirror.",
  ),
};
