/** `archive-node export-wacz`: saves a site or a period of a collection as a WACZ file. */

import { randomUUID } from "node:crypto";
import { open, rename, rm } from "node:fs/promises";
import { json } from "node:stream/consumers";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { openZip } from "../../platform/files/zip-file.ts";
import { archiveCommand, partsOf } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import type { Commands } from "../declaration.ts";

export const COMMANDS: Commands = {
  "export-wacz": archiveCommand({
    description:
      "Saves a site or a period as a WACZ file, with the resources that its pages need. The file gets its name only when it is whole. If it lacks captures, it is kept, and the exit code is 1. Needs a running node.",
    options: {
      "--output FILE": "The file to write. Required.",
      "--collection NAME": "The collection. Default: `default`.",
      "--site ADDRESS":
        "Only this site, such as `example.org` or `example.org/club/`. `*.example.org` is a host with all its subdomains.",
      "--from TIME": "Only captures from this time on.",
      "--to TIME": "Only captures up to this time.",
    },
    isInterruptible: true,
    run: async ({ output, collection = "default", site, from, to }, io) => {
      if (!output) throw badUsage("name the file with --output");
      if (!site && !from && !to) throw badUsage("give --site, --from or --to");
      const selection = { ...(site !== undefined && { site }), ...(from && { from }), ...(to && { to }) };
      const id = await io.call("wacz-start", { collection, ...selection });
      const partial = `${output}.${randomUUID().slice(0, 8)}.partial`;
      try {
        await using file = await open(partial, "wx");
        for await (const part of partsOf(io, "wacz-read", id)) await file.appendFile(Buffer.from(part, "base64"));
        await file.sync();
        await rename(partial, output);
      } finally {
        await rm(partial, { force: true });
      }
      const lacks = await lacksOf(output);
      if (lacks === undefined) return io.show({ output, complete: true }, `${output} is saved, and it is complete.`);
      warn(`${output} is saved, but it is not complete. ${lacks}`);
      return EXIT_CODES.damaged;
    },
  }),
};

/** @returns `undefined` if the package says that it is complete */
async function lacksOf(path: string): Promise<string | undefined> {
  using opened = new DisposableStack();
  const zip = opened.adopt(await openZip(path), (one) => one.close());
  for await (const entry of zip.eachEntry()) {
    if (entry.fileName !== "datapackage.json") continue;
    const about = (await json(await zip.openReadStreamPromise(entry))) as { complete: boolean; description: string };
    return about.complete ? undefined : about.description;
  }
  return "It has no datapackage.json";
}
