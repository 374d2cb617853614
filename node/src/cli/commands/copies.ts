/** `archive-node copies`: the copy map, what can be requested there, and signed reports about it. */

import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { messageOf } from "../../contract/coded-error.ts";
import { EXIT_CODES } from "../../contract/config/exit-codes.ts";
import { type CopyHolder, isVerifying, type VerificationProgress } from "../../contract/reports/copy-map.ts";
import { filesText } from "../../model/files/files-text.ts";
import { OperationError } from "../../operations/errors.ts";
import { badUsage, StartError } from "../../platform/config/errors.ts";
import { type CheckedReport, checkReport, SIGNATURE_LINE_BYTES } from "../../protocol/report-signature.ts";
import { type ArchiveIo, archiveCommand, partsOf, showing } from "../archive-command.ts";
import { jsonLine, print, warn } from "../command-io.ts";
import { type Commands, command, JSON_OUTPUT } from "../declaration.ts";
import { sendOutput } from "../output-file.ts";
import { AT_RISK_HEADING, atRiskLine, holderName, mapText, overviewText, verificationText } from "./copy-tables.ts";

const POLL_MS = 500;

export const COMMANDS: Commands = {
  copies: archiveCommand({
    description:
      "Prints how many verified copies the collections have, and where. With a collection, prints its holders.",
    operands: ["[NAME]"],
    options: {
      "--collection NAME": "Instead of the operand, for a collection that is called like a subcommand.",
      "--at-risk": "List the collection's files that have too few copies. With `--json`, one on each line.",
    },
    isInterruptible: true,
    run: async ({ atRisk, name, collection = name }, io) => {
      if (collection !== undefined)
        return atRisk ? printAtRisk(collection, io) : showing("copies-show", mapText)({ collection }, io);
      if (atRisk) throw badUsage("--at-risk needs a collection");
      const collections = await io.call("copies-list", {});
      return io.show({ collections }, overviewText(collections));
    },
  }),
  "copies verify": archiveCommand({
    description:
      "Asks all holders to check their copies of a collection, and shows the progress. Exits with 1 unless all of them finish, find no damage, and no file has too few copies.",
    operands: ["COLLECTION"],
    options: { "--detach": "Return once the holders have been asked." },
    isInterruptible: true,
    run: async ({ collection, detach }, { call, show, signal }) => {
      const receipt = await call("copies-verify", { collection });
      const read = async () => (await call("copies-show", { collection })).holders;
      const isAsked = ({ nodeId }: CopyHolder) => receipt.accepted.includes(nodeId);
      let holders = await read();
      for (const holder of holders.filter(({ nodeId }) => receipt.skipped.includes(nodeId))) {
        warn(`${holderName(holder)} did not accept the request (${holder.state})`);
      }
      const showProgress = progressLines();
      while (!detach && holders.filter(isAsked).some(isVerifying)) {
        showProgress(holders.filter(isAsked));
        await delay(POLL_MS, undefined, { signal });
        holders = await read();
      }
      const asked = holders.filter(isAsked);
      const { summary } = await call("copies-show", { collection });
      const isAtRisk = !detach && (summary.filesAtRisk ?? 0) > 0;
      if (isAtRisk)
        warn(`${summary.filesAtRisk} files have too few copies: list them with copies ${collection} --at-risk`);
      await show({ ...receipt, holders: asked }, verificationText(asked, summary.files));
      const isIntact = ({ verification }: CopyHolder) =>
        verification?.state === "done" && verification.damagedFiles === 0;
      return receipt.skipped.length === 0 && !isAtRisk && (detach || asked.every(isIntact))
        ? EXIT_CODES.ok
        : EXIT_CODES.damaged;
    },
  }),
  "copies fetch": archiveCommand({
    description:
      "Adds a file that only other holders have to a collection. `copies COLLECTION --at-risk` lists the hashes.",
    operands: ["COLLECTION", "HASH"],
    isInterruptible: true,
    run: async ({ collection, hash }, { call, say }) => {
      const problem = await call("copies-fetch", { collection, hash: hash.toLowerCase() });
      if (problem !== null) throw new OperationError("REFUSED", { message: `cannot fetch the file: ${problem}` });
      return say(`${collection} has the file ${hash}`);
    },
  }),
  "copies report": archiveCommand({
    description: "Writes a dated, signed report about the copies of a collection.",
    operands: ["COLLECTION"],
    options: {
      "--format FORMAT":
        "`html` for a printable summary, or `csv` for every file. Default: `csv` if the output file ends in `.csv`, otherwise `html`.",
      "--output FILE": "Default: standard output.",
    },
    isInterruptible: true,
    run: async ({ collection, output, format = output?.toLowerCase().endsWith(".csv") ? "csv" : "html" }, io) => {
      const { call, show, json } = io;
      if (format !== "html" && format !== "csv") throw badUsage("--format is html or csv");
      if (json && output === undefined) throw badUsage("--json needs --output FILE, because the report is not JSON");
      const parts = partsOf(io, "copies-report-read", await call("copies-report", { collection, format }));
      await sendOutput(io, output, parts);
      return show({ file: output, format });
    },
  }),
  "copies check-report": command({
    description: "Checks the signature of a report, without a node or a network.",
    operands: ["FILE"],
    options: { "--node-id ID": "The archive that must have signed it.", ...JSON_OUTPUT },
    isInterruptible: true,
    run: async ({ file, nodeId }, { show, signal }) => {
      const signed = await checkFile(file, signal).catch((error: unknown) => {
        throw new StartError("BAD_USAGE", { reason: `cannot read ${file}: ${messageOf(error)}` }, { cause: error });
      });
      const isOfOther = "nodeId" in signed && nodeId !== undefined && signed.nodeId !== nodeId.toLowerCase();
      const checked = isOfOther ? { refused: `it was signed by another archive, ${signed.nodeId}` } : signed;
      const isValid = !("refused" in checked);
      const note = "Anyone can create an identity: compare the node id with the archive's, or pass --node-id.";
      await show({ valid: isValid, ...checked }, resultText(checked), isValid && nodeId === undefined && note);
      return isValid ? EXIT_CODES.ok : EXIT_CODES.damaged;
    },
  }),
};

async function printAtRisk(collection: string, { call, json, ...io }: ArchiveIo): Promise<number> {
  let after: string | undefined;
  do {
    io.signal.throwIfAborted();
    const { files, next } = await call("copies-at-risk", { collection, ...(after && { after }) });
    const heading = json || after !== undefined ? "" : AT_RISK_HEADING;
    await print(io.stdout, heading + files.map(json ? jsonLine : atRiskLine).join(""));
    after = next;
  } while (after !== undefined);
  return EXIT_CODES.ok;
}

/** Prints a line for a holder when its state changes, and for each twentieth of its bytes. */
function progressLines(): (holders: readonly CopyHolder[]) => void {
  const shown = new Map<string, string>();
  return (holders) => {
    for (const holder of holders) {
      if (holder.verification === undefined) continue;
      const line = `${holderName(holder)}: ${progressText(holder.verification)}\n`;
      if (shown.get(holder.nodeId) !== line) warn(line);
      shown.set(holder.nodeId, line);
    }
  };
}

function progressText({ state, checked, total, startsAt }: VerificationProgress): string {
  if (state === "waiting" && startsAt !== undefined) return `waiting until ${startsAt}`;
  if (total.bytes === 0) return state;
  return `${state}, ${Math.floor((checked.bytes / total.bytes) * 20) * 5} % of ${filesText(total.files)}`;
}

function resultText(checked: CheckedReport): string {
  if ("refused" in checked) return `not valid: ${checked.refused}\n`;
  return `valid signature\nnode id: ${checked.nodeId}\ncollection: ${checked.collection}\ncreated: ${checked.created}\n`;
}

async function checkFile(path: string, signal: AbortSignal): Promise<CheckedReport> {
  await using file = await open(path);
  const { size } = await file.stat();
  const tailStart = Math.max(0, size - SIGNATURE_LINE_BYTES);
  const { buffer: tail } = await file.read({ buffer: Buffer.alloc(size - tailStart), position: tailStart });
  const lineStart = tail.subarray(0, -1).lastIndexOf("\n") + 1;
  const signedBytes = tailStart + lineStart;
  const hash = createHash("sha256");
  if (signedBytes > 0) {
    const chunks: AsyncIterable<Buffer> = file.createReadStream({
      start: 0,
      end: signedBytes - 1,
      autoClose: false,
      signal,
    });
    for await (const chunk of chunks) hash.update(chunk);
  }
  return checkReport(tail.toString("utf8", lineStart), hash.digest("hex"));
}
