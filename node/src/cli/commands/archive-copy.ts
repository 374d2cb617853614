/** `archive-node copy`: copies pages and sites from archives that speak Memento or CDX. */

import { setTimeout as sleep } from "node:timers/promises";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { parseBytes, sizeText } from "../../contract/input/size-input.ts";
import { type ArchiveCopy, COPY_LIMITS, type CopyRequest, isCopyActive } from "../../model/crawls/archive-copies.ts";
import { badUsage } from "../../platform/config/errors.ts";
import { archiveCommand, listing, showing } from "../archive-command.ts";
import { warn } from "../command-io.ts";
import type { Commands, Input } from "../declaration.ts";
import { numberOf } from "../option-values.ts";
import { printable } from "../printable.ts";
import { progressBar } from "../progress-bar.ts";
import { columnsOf } from "../table.ts";
import { otherArchiveId } from "./other-archives.ts";

const POLL_MS = 250;

const COPY_START = {
  description:
    "Copies a page with its resources, or a site, from a Memento or CDX archive into a collection. The captures keep their dates. It waits for the end; after Ctrl-C the node goes on. The exit code is 1 if the copy failed, was cancelled or found nothing.",
  operands: ["URL"],
  options: {
    "--archive PEER": { required: "Id, name or address of the other archive." },
    "--collection NAME": { required: "The collection that receives the captures." },
    "--site": "Copy all pages below the address.",
    "--all-versions": "Copy every capture of a page in the period except errors, not only the latest.",
    "--from DATE": "Leave out pages that were captured earlier.",
    "--to DATE": "Leave out pages that were captured later.",
    "--max-captures N": "Up to 100,000, including resources. Default: `10000`.",
    "--max-size SIZE": "Up to `100Gi`. Default: `1Gi`.",
    "--detach": "Print the id of the copy, and do not wait.",
  },
  isInterruptible: true,
} as const;

export const COMMANDS: Commands = {
  "copy start": archiveCommand({
    ...COPY_START,
    run: async (input, { call, show, stderr, signal }) => {
      const request = requestOf(input);
      const archive = otherArchiveId(input.archive, await call("peer-list-all", {}));
      let copy = await call("copy-start", { archive, ...request });
      if (input.detach) return show(copy, copy.id);
      warn(`copy ${copy.id} started; archive-node copy cancel ${copy.id} ends it`);
      const bar = progressBar(stderr, "of the addresses known so far", 1);
      try {
        while (isCopyActive(copy)) {
          await sleep(POLL_MS, undefined, { signal });
          copy = await call("copy-show", { id: copy.id });
          const done = copy.stored + copy.received + copy.held + copy.missing + copy.failed;
          bar.update(done / Math.max(1, done + copy.left));
        }
      } finally {
        bar.clear();
      }
      await show(copy, reportOf(copy));
      const hasEnded = copy.state === "finished" || copy.state === "limited";
      return hasEnded && copy.stored + copy.held > 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  }),
  "copy list": archiveCommand({
    description: "Lists the copies from other archives, newest first.",
    run: listing("copy-list", columnsOf("id", "state", "stored", "left", "archive", "collection", "scope", "url")),
  }),
  "copy show": archiveCommand({
    description: "Prints the progress of a copy, and the addresses that it could not copy.",
    operands: ["ID"],
    run: showing("copy-show", reportOf),
  }),
  "copy cancel": archiveCommand({
    description: "Ends a copy. The captures that have arrived are kept.",
    operands: ["ID"],
    run: showing("copy-cancel", reportOf),
  }),
};

function requestOf(input: Input<typeof COPY_START>): Omit<CopyRequest, "archive"> {
  const { url, collection, from = "", to = "", maxCaptures, maxSize } = input;
  const { captures, bytes } = COPY_LIMITS;
  const most = numberOf("--max-captures", maxCaptures ?? captures.default, 1, captures.maximum);
  const mostBytes = maxSize === undefined ? bytes.default : (parseBytes(maxSize) ?? 0);
  if (mostBytes < 1 || mostBytes > bytes.maximum) {
    throw badUsage(`--max-size is a size such as 500Mi, up to ${sizeText(bytes.maximum)}`);
  }
  return {
    ...{ url, collection, from, to, max_captures: most, max_bytes: mostBytes },
    scope: input.site ? "site" : "page",
    versions: input.allVersions ? "all" : "latest",
  };
}

function reportOf(copy: ArchiveCopy): string {
  const counts = (["stored", "received", "held", "excluded", "missing", "failed", "left"] as const)
    .filter((name) => name === "stored" || copy[name] > 0)
    .map((name) => `${name === "held" ? "already held" : name}: ${copy[name]}`);
  const lines = [
    `copy ${copy.id} of ${copy.url} from ${copy.archive_name} into ${copy.collection}: ${copy.state}`,
    ...(copy.problem === undefined ? [] : [copy.problem]),
    ...(copy.state === "limited" ? ["a limit was reached: raise --max-captures or --max-size, or copy less"] : []),
    counts.join(", "),
    ...copy.gaps.map(({ url, reason }) => `  ${url}: ${reason}`),
  ];
  return lines.map((line) => `${printable(line)}\n`).join("");
}
