/** Runs the unpacked PHP, which cannot open connections other than to a database. */
import { execFile } from "node:child_process";
import { globSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Place } from "./application.ts";
import { unpackedPackages } from "./installation.ts";

/** In the order of their dependencies. */
const EXTENSIONS = `calendar ctype fileinfo iconv intl mbstring posix tokenizer xml dom simplexml xmlreader xmlwriter
  gd pdo pdo_sqlite sqlite3 mysqlnd mysqli`.split(/\s+/);

export interface Php {
  /** The folder of the unpacked packages. */
  readonly root: string;
  /** @returns what the script has printed */
  run(script: string, ...args: string[]): Promise<string>;
  /** Addresses without a file go to `index.php`. */
  serve(documents: string): Promise<unknown>;
}

/** The start of a command line for an unpacked program. */
export function withLibraries(root: string): string[] {
  return ["env", `LD_LIBRARY_PATH=${globSync(join(root, "{usr/,}lib/*-linux-gnu")).join(":")}`];
}

export async function runCommand([program = "", ...args]: readonly string[]): Promise<string> {
  try {
    return (await promisify(execFile)(program, args, { timeout: 240_000 })).stdout;
  } catch (error) {
    // These programs print their errors to the standard output, which the message lacks.
    throw new Error(`${String(error)}\n${(error as { stdout?: string }).stdout}`, { cause: error });
  }
}

/** @param variables of its environment */
export async function phpAt(place: Place, variables: Readonly<Record<string, string>> = {}): Promise<Php> {
  const root = await unpackedPackages();
  const settings = join(place.folder, "php.ini");
  const lines = [
    `extension_dir=${globSync(join(root, "usr/lib/php/2*"))[0]}`,
    ...EXTENSIONS.map((name) => `extension=${name}`),
    "zend_extension=opcache",
    "opcache.enable_cli=1",
    "opcache.validate_timestamps=0",
    `include_path=.:${root}/usr/share/php`,
    `session.save_path=${place.folder}`,
    `sys_temp_dir=${place.folder}`,
    "memory_limit=512M",
    "display_errors=0",
    "log_errors=1",
    "allow_url_fopen=0",
    "disable_functions=fsockopen,pfsockopen,stream_socket_client,mail,gethostbyname,gethostbyaddr,dns_get_record",
  ];
  await writeFile(settings, lines.join("\n"));
  const assigned = Object.entries({ ...variables, PHP_INI_SCAN_DIR: "" }).map((pair) => pair.join("="));
  const php = [...withLibraries(root), ...assigned, ...globSync(join(root, "usr/bin/php[0-9]*")), "-c", settings];
  return {
    root,
    run: (...args) => runCommand([...php, ...args]),
    serve: (documents) => place.serve("php", [...php, "-S", `127.0.0.1:${place.port}`, "-t", documents]),
  };
}
