/** The commands `archive-node erase-page`, which erases a page from the stored files, and `erasure`, which tracks that work. */

import { dateProblemText, parseBounds } from "../../contract/input/date-input.ts";
import type { ErasureStatus } from "../../model/takedowns/page-erasure.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, changing, listing } from "../archive-command.ts";
import type { Commands } from "../declaration.ts";
import { columnsOf } from "../table.ts";

export const COMMANDS: Commands = {
  "erase-page": archiveCommand({
    hasPreview: true,
    description:
      "Withdraws a page, and then replaces each file that has its captures with a copy without them. A trailing " +
      "`*` makes the URL a prefix. Needs a running node, which continues in the background.",
    operands: ["ADDRESS"],
    options: {
      "--collection NAME": "Its collection. Default: `default`.",
      "--reason TEXT": { required: "Internal note for the archive's staff." },
      "--from TIME": "Only captures since this year, month or day, such as `2014-05-31` or `31 May 2014`.",
      "--to TIME": "Only captures up to this time.",
      "--silent": "Do not tell readers who open the page that it was withdrawn. A silent withdrawal stays silent.",
      "--skip-in-crawls":
        "Leave the address out of future crawls into the collection. Without `--to`, crawls always do.",
      "--lose-revisits": "Confirm that other captures which refer to the page lose their content.",
      "--skip-holders": "Do not wait until the holders of mirrors have the copies.",
    },
    run: async (input, { call, show }) => {
      const { address, collection = "default", reason, silent, from, to, loseRevisits, skipHolders } = input;
      const period = parseBounds({ from, to });
      if ("cause" in period) throw badUsage(`--${period.bound}: ${dateProblemText(period)}`);
      const page = { collection, address, reason, ...(silent && { tellReaders: false }), ...period };
      const status = await call("erase-page", {
        ...page,
        loseRevisits,
        skipHolders,
        ...(input.skipInCrawls && { skipInCrawls: true }),
      });
      const next = `follow it with: archive-node erasure show ${collection} ${status.id}`;
      return show(status, `${address} withdrawn from collection ${collection}; the erasure has begun\n${next}`);
    },
  }),
  "erasure list": archiveCommand({
    description: "Lists the erasures of pages from a collection.",
    operands: ["COLLECTION"],
    run: listing("erasure-list", columnsOf("id", "state", "address", "from", "to", "reason")),
  }),
  "erasure show": archiveCommand({
    description: "Shows the files that an erasure has rewritten, and why it is not complete.",
    operands: ["COLLECTION", "ID"],
    run: async ({ collection, id }, { call, show }) => {
      const status = await call("erasure-show", { collection, id });
      return show(status, await statusText(status));
    },
  }),
  "erasure skip-holders": archiveCommand({
    description: "Lets an erasure take the originals down before the holders have the copies.",
    operands: ["COLLECTION", "ID"],
    run: changing("erasure-skip-holders", ({ id }) => `erasure ${id} no longer waits for holders`),
  }),
};

async function statusText({ address, state, files, obstacles }: ErasureStatus): Promise<string> {
  const { obstacleText } = await import("../../features/curate/takedowns/erasures/obstacle-items.ts");
  const lines = [
    `${address}: ${state}`,
    ...obstacles.map((one) => obstacleText(one, "en")),
    ...files.flatMap(({ hash, filename = hash, copy = "none: no record is left", records, takenDownAt }) => [
      `${filename}: ${records} record${records === 1 ? "" : "s"} left out`,
      `  original  ${hash}, ${takenDownAt === undefined ? "not taken down yet" : `taken down ${takenDownAt}`}`,
      `  copy      ${copy}`,
    ]),
  ];
  // Line breaks within a line become spaces. A peer chooses the names of its files, and could otherwise use a name with a line
  // break to add false lines to this output.
  return lines.map((line) => line.replaceAll(/\s/g, " ")).join("\n");
}
