/** `archive-node appearance set|show`: the name, logo, colour and links of the archive. */
import { createReadStream } from "node:fs";
import { buffer } from "node:stream/consumers";
import type { AppearanceRow } from "../archive/settings/appearance-fields.ts";
import { messageOf } from "../contract/coded-error.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { LOGO_BYTES } from "../contract/settings/appearance.ts";
import { StartError } from "../platform/config/errors.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { tableOf } from "./table.ts";

const SHOWN_CHARS = 80;

const COLUMNS: Readonly<Record<string, (row: AppearanceRow) => string>> = {
  FIELD: ({ field }) => field,
  OWNER: ({ owner }) => owner,
  VALUE: shownValue,
};

export async function appearanceSet({ data, logo, ...texts }: Input<"appearance set">): Promise<number> {
  const typed = Object.entries({ ...texts, logo: logo && (await logoIn(logo)) });
  const fields = typed.flatMap(([field, value]) => (value === undefined ? [] : [[field, value] as const]));
  if (fields.length === 0) throw new StartError("BAD_USAGE", { reason: "name what to change, such as --name TEXT" });
  const changed = await commandOn(dataFolderOf(data), "appearance-set", { fields: Object.fromEntries(fields) });
  process.stdout.write(changed.length === 0 ? "nothing changed\n" : `changed ${changed.join(", ")}\n`);
  return EXIT_CODES.ok;
}

export async function appearanceShow({ data, json }: Input<"appearance show">): Promise<number> {
  const rows = await commandOn(dataFolderOf(data), "appearance-show", {});
  process.stdout.write(json ? `${JSON.stringify(rows)}\n` : tableOf(rows, COLUMNS));
  return EXIT_CODES.ok;
}

/** Reads at most one byte more than the limit, which is enough for the node to refuse the file. */
async function logoIn(file: string): Promise<string> {
  const bad = (reason: string) => new StartError("BAD_USAGE", { reason: `--logo: ${reason}` });
  const bytes = await buffer(createReadStream(file, { end: LOGO_BYTES })).catch((error: unknown) =>
    Promise.reject(bad(messageOf(error))),
  );
  if (bytes.length === 0) throw bad(`${file} is empty`);
  return bytes.toString("base64");
}

function shownValue({ field, value }: AppearanceRow): string {
  if (value === "") return "-";
  if (field === "logo") return `image of ${Buffer.byteLength(value, "base64")} bytes`;
  const line = value.replace(/[\s\p{Cc}]+/gu, " ");
  return line.length > SHOWN_CHARS ? `${line.slice(0, SHOWN_CHARS)}…` : line;
}
