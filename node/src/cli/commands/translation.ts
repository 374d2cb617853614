/** `archive-node translation export|set|list|remove`: further languages of the pages. */
import { readFile } from "node:fs/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, changing, listing } from "../archive-command.ts";
import { printData } from "../command-io.ts";
import type { Commands } from "../declaration.ts";
import { given } from "../option-values.ts";
import { columnsOf } from "../table.ts";

export const COMMANDS: Commands = {
  "translation export": archiveCommand({
    description:
      "Prints the texts of a language such as `fr` as an ARB file, with built-in texts where it has none. Needs a running node.",
    operands: ["LANGUAGE"],
    options: { "--readers": "Leave out untranslated texts of the pages for staff." },
    run: async (input, { call, show, json, stdout }) => {
      const exported = await call("translation-export", input);
      if (!json) await printData(stdout, exported.catalog);
      return show(exported);
    },
  }),
  "translation set": archiveCommand({
    description: "Adds a language to the pages, or changes it. Needs a running node.",
    operands: ["LANGUAGE"],
    options: {
      "--catalog FILE": "An ARB file. It replaces all texts of the language.",
      "--name TEXT": "The name of the archive in this language.",
      "--introduction TEXT": "The introduction in this language.",
    },
    run: async ({ language, catalog, ...texts }, { call, show }) => {
      const fields = given({ ...texts, catalog: catalog === undefined ? undefined : await catalogIn(catalog) });
      if (Object.keys(fields).length === 0) throw badUsage("name what to set, such as --catalog FILE");
      const saved = await call("translation-set", { language, ...fields });
      return show(
        saved,
        `saved ${language}: ${saved.translated} of ${saved.total} texts are translated`,
        saved.unknownKeys.length > 0 && `these keys are unknown, and have no effect: ${saved.unknownKeys.join(", ")}`,
        !saved.isOffered && `readers cannot choose ${language} yet: add it with appearance set --languages`,
      );
    },
  }),
  "translation list": archiveCommand({
    description: "Lists the added languages. Needs a running node.",
    run: listing("translation-list", {
      ...columnsOf("language", "owner", "translated", "total"),
      OFFERED: ({ isOffered }) => (isOffered ? "yes" : "no"),
      PROBLEM: ({ problems }) => problems[0] ?? "-",
    }),
  }),
  "translation remove": archiveCommand({
    description: "Removes an added language. Needs a running node.",
    operands: ["LANGUAGE"],
    hasPreview: true,
    run: changing("translation-remove", ({ language }) => `translation ${language} removed`),
  }),
};

async function catalogIn(file: string): Promise<string> {
  const bad = (reason: string) => badUsage(`--catalog: ${reason}`);
  const text = await readFile(file, "utf8").catch((error: unknown) => Promise.reject(bad(messageOf(error))));
  if (text === "") throw bad(`${file} is empty`);
  return text;
}
