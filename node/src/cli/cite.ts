/** `archive-node cite` and `cite verify`: makes a citation of a capture, and checks one. */
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { badUsage } from "../platform/config/errors.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { printable } from "./printable.ts";

const FORMATS = ["link", "apa", "chicago", "bibtex", "ris"] as const;

export async function cite({ data, url, collection, time, format = "link", json }: Input<"cite">): Promise<number> {
  const field = FORMATS.find((one) => one === format);
  if (field === undefined) throw badUsage(`--format is one of ${FORMATS.join(", ")}`);
  const wanted = { url, ...(collection !== undefined && { collection }), ...(time !== undefined && { time }) };
  const citation = await commandOn(dataFolderOf(data), "cite", wanted);
  const text = json ? JSON.stringify(citation) : citation[field];
  process.stdout.write(text.endsWith("\n") ? text : `${text}\n`);
  if (citation.isRestricted) process.stderr.write("The link works only for readers who have access to this capture.\n");
  return EXIT_CODES.ok;
}

export async function citeVerify({ data, link, json }: Input<"cite verify">): Promise<number> {
  const found = await commandOn(dataFolderOf(data), "cite-verify", { link });
  const holder = found.heldBy === undefined ? "this archive" : `the peer ${found.heldBy}`;
  const text = `verified: ${printable(found.url)} at ${found.timestamp}, held by ${holder}\n${found.link}`;
  process.stdout.write(`${json ? JSON.stringify(found) : text}\n`);
  return EXIT_CODES.ok;
}
