/** `archive-node copy`: copies pages and sites from archives that speak Memento or CDX. */
import { setTimeout as sleep } from "node:timers/promises";
import { type ArchiveCopy, COPY_LIMITS, type CopyRequest, isCopyActive } from "../contract/archive-copies.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { parseBytes, sizeText } from "../contract/size-input.ts";
import { badUsage } from "../platform/config/errors.ts";
import { type CommandIo, print } from "./command-io.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { otherArchiveId } from "./other-archives.ts";
import { allPeers } from "./peer-operands.ts";
import { printable } from "./printable.ts";
import { progressBar } from "./progress-bar.ts";
import { tableOf } from "./table.ts";

const POLL_MS = 250;

export async function copyStart(input: Input<"copy start">, io: CommandIo): Promise<number> {
  const dataDir = dataFolderOf(input.data);
  const request = requestOf(input);
  const archive = otherArchiveId(input.archive, await allPeers(dataDir));
  let copy = await commandOn(dataDir, "copy-start", { archive, ...request });
  if (input.detach) {
    await print(io.stdout, `${input.json ? JSON.stringify(copy) : copy.id}\n`);
    return EXIT_CODES.ok;
  }
  await print(io.stderr, `copy ${copy.id} started; archive-node copy cancel ${copy.id} ends it\n`);
  const bar = progressBar(io.stderr, "of the addresses known so far", 1);
  try {
    while (isCopyActive(copy)) {
      await sleep(POLL_MS, undefined, { signal: io.signal });
      copy = await commandOn(dataDir, "copy-show", { id: copy.id });
      const done = copy.stored + copy.received + copy.held + copy.missing + copy.failed;
      bar.update(done / Math.max(1, done + copy.left));
    }
  } finally {
    bar.clear();
  }
  await print(io.stdout, reportOf(copy, input.json));
  const hasEnded = copy.state === "finished" || copy.state === "limited";
  return hasEnded && copy.stored + copy.held > 0 ? EXIT_CODES.ok : EXIT_CODES.damaged;
}

export async function copyList({ data, json }: Input<"copy list">): Promise<number> {
  const copies = await commandOn(dataFolderOf(data), "copy-list", {});
  const table = tableOf(copies, {
    ID: ({ id }) => id,
    STATE: ({ state }) => state,
    STORED: ({ stored }) => String(stored),
    LEFT: ({ left }) => String(left),
    ARCHIVE: ({ archive }) => archive,
    COLLECTION: ({ collection }) => collection,
    SCOPE: ({ scope }) => scope,
    URL: ({ url }) => url,
  });
  process.stdout.write(json ? `${JSON.stringify(copies)}\n` : table);
  return EXIT_CODES.ok;
}

const reporting =
  (name: "copy-show" | "copy-cancel") =>
  async ({ data, id, json }: Input<"copy show">): Promise<number> => {
    process.stdout.write(reportOf(await commandOn(dataFolderOf(data), name, { id }), json));
    return EXIT_CODES.ok;
  };

export const copyShow = reporting("copy-show");
export const copyCancel = reporting("copy-cancel");

function requestOf(input: Input<"copy start">): Omit<CopyRequest, "archive"> {
  const { url, collection, from = "", to = "", maxCaptures, maxSize } = input;
  const { captures, bytes } = COPY_LIMITS;
  const most = Number(maxCaptures ?? captures.default);
  if (!Number.isInteger(most) || most < 1 || most > captures.maximum) {
    throw badUsage(`--max-captures is a number from 1 to ${captures.maximum}`);
  }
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

function reportOf(copy: ArchiveCopy, asJson: boolean): string {
  if (asJson) return `${JSON.stringify(copy)}\n`;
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
