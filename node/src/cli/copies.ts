/** `archive-node copies`, `copies fetch` and `copies verify`: the copy map, and what can be requested there. */
import { setTimeout as delay } from "node:timers/promises";
import { type CopyHolder, isVerifying, type VerificationProgress } from "../contract/copy-map.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { StartError } from "../platform/config/errors.ts";
import { type CommandIo, print } from "./command-io.ts";
import { AT_RISK_HEADING, atRiskLine, holderName, mapText, overviewText, verificationText } from "./copy-tables.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";

const POLL_MS = 500;

const jsonLine = (value: unknown): string => `${JSON.stringify(value)}\n`;

export async function copies(input: Input<"copies">, io: CommandIo): Promise<number> {
  const { json, atRisk, name, collection = name } = input;
  const dataDir = dataFolderOf(input.data);
  if (collection === undefined) {
    if (atRisk) throw new StartError("BAD_USAGE", { reason: "--at-risk needs a collection" });
    const collections = await commandOn(dataDir, "copies-list", {});
    await print(io.stdout, json ? jsonLine({ collections }) : overviewText(collections));
  } else if (atRisk) {
    await printAtRisk(dataDir, collection, json, io);
  } else {
    const map = await commandOn(dataDir, "copies-show", { collection });
    await print(io.stdout, json ? jsonLine(map) : mapText(map));
  }
  return EXIT_CODES.ok;
}

async function printAtRisk(dataDir: string, collection: string, json: boolean, io: CommandIo): Promise<void> {
  let after: string | undefined;
  do {
    io.signal.throwIfAborted();
    const { files, next } = await commandOn(dataDir, "copies-at-risk", { collection, ...(after && { after }) });
    const heading = json || after !== undefined ? "" : AT_RISK_HEADING;
    await print(io.stdout, heading + files.map(json ? jsonLine : atRiskLine).join(""));
    after = next;
  } while (after !== undefined);
}

export async function fetchCopy({ collection, hash, data }: Input<"copies fetch">, io: CommandIo): Promise<number> {
  const problem = await commandOn(dataFolderOf(data), "copies-fetch", { collection, hash: hash.toLowerCase() });
  if (problem !== null) {
    await print(io.stderr, `archive-node: cannot fetch the file: ${problem}\n`);
    return EXIT_CODES.damaged;
  }
  await print(io.stdout, `${collection} has the file ${hash}\n`);
  return EXIT_CODES.ok;
}

export async function verifyCopies(
  { collection, data, detach, json }: Input<"copies verify">,
  io: CommandIo,
): Promise<number> {
  const dataDir = dataFolderOf(data);
  const receipt = await commandOn(dataDir, "copies-verify", { collection });
  const read = async () => (await commandOn(dataDir, "copies-show", { collection })).holders;
  const isAsked = ({ nodeId }: CopyHolder) => receipt.accepted.includes(nodeId);
  let holders = await read();
  for (const holder of holders.filter(({ nodeId }) => receipt.skipped.includes(nodeId))) {
    await print(io.stderr, `${holderName(holder)} did not accept the request (${holder.state})\n`);
  }
  const showProgress = progressLines(io);
  while (!detach && holders.filter(isAsked).some(isVerifying)) {
    await showProgress(holders.filter(isAsked));
    await delay(POLL_MS, undefined, { signal: io.signal });
    holders = await read();
  }
  const asked = holders.filter(isAsked);
  await print(io.stdout, json ? jsonLine({ ...receipt, holders: asked }) : verificationText(asked));
  const isIntact = ({ verification }: CopyHolder) => verification?.state === "done" && verification.damagedFiles === 0;
  return receipt.skipped.length === 0 && (detach || asked.every(isIntact)) ? EXIT_CODES.ok : EXIT_CODES.damaged;
}

/** Prints a line for a holder when its state changes, and for each twentieth of its bytes. */
function progressLines({ stderr }: CommandIo): (holders: readonly CopyHolder[]) => Promise<void> {
  const shown = new Map<string, string>();
  return async (holders) => {
    for (const holder of holders) {
      if (holder.verification === undefined) continue;
      const line = `${holderName(holder)}: ${progressText(holder.verification)}\n`;
      if (shown.get(holder.nodeId) !== line) await print(stderr, line);
      shown.set(holder.nodeId, line);
    }
  };
}

function progressText({ state, checked, total, startsAt }: VerificationProgress): string {
  if (state === "waiting" && startsAt !== undefined) return `waiting until ${startsAt}`;
  if (total.bytes === 0) return state;
  return `${state}, ${Math.floor((checked.bytes / total.bytes) * 20) * 5} % of ${total.files} files`;
}
