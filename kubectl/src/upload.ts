/** `kubectl archive upload`: the upload of the command line, into the archive's first collection by default. */
import { access, constants, stat } from "node:fs/promises";
import { parseArgs } from "node:util";
import { tryLocally } from "./archive-command.ts";
import { type CommandLine, OPTIONS } from "./arguments.ts";
import { type Cluster, UserError } from "./cluster.ts";

/** What the command line prints for a file with `--json`. */
interface UploadedFile {
  readonly file: string;
  readonly created: boolean;
  readonly complete?: boolean;
  readonly captures: number;
}

/** @throws {UserError} */
export async function upload(cluster: Cluster, { archive: name, rest, operands }: CommandLine): Promise<number> {
  const archive = await cluster.get("archivenode", name);
  const [first] = (archive.spec?.["collections"] ?? []) as readonly { readonly name: string }[];
  const args = first === undefined || first.name === "default" ? [...rest] : [`--collection=${first.name}`, ...rest];
  const collection = String(parseArgs({ args, options: OPTIONS, strict: false }).values.collection ?? "default");
  for (const file of operands) await checkFile(file);
  const textOf = (data: unknown): string => `${uploadText(data as UploadedFile)} in ${collection}`;
  const outcome = await tryLocally(cluster, { archive, args: ["upload", ...args], textOf });
  if (typeof outcome === "number") return outcome;
  // The pod cannot read the user's files.
  throw new UserError(outcome.reason, { code: "forbidden" });
}

function uploadText({ file, created, complete = true, captures }: UploadedFile): string {
  return `${file}: ${created ? "" : "already "}${complete ? "stored" : "stored only in part"}, ${captures} captures,`;
}

async function checkFile(file: string): Promise<void> {
  try {
    await access(file, constants.R_OK);
    if ((await stat(file)).isFile()) return;
  } catch (error) {
    throw new UserError(`${file} cannot be read: ${(error as NodeJS.ErrnoException).code}`);
  }
  throw new UserError(`${file} is not a regular file`);
}
