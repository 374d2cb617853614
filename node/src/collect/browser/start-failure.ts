/** Explains why Chromium did not start. Playwright says only that it was closed, and appends its output. Pure. */
import { stripVTControlCharacters } from "node:util";
import { messageOf } from "../../contract/coded-error.ts";
import { CrawlError } from "../crawl/errors.ts";

/** A format: the command line also reads it in the status of a released node. */
const NOT_STARTED = "Chromium cannot start";
/** The report of a crawl keeps 300 characters of a message. */
const MAX_QUOTED_CHARS = 150;

const CAUSES: readonly (readonly [RegExp, string])[] = [
  [
    /sandboxing failed|No usable sandbox|SUID sandbox helper|setuid sandbox|Failed to move to new namespace|FATAL.*(?:credentials|zygote_host_impl_linux)\.cc/,
    "it has no usable sandbox. Allow unprivileged user namespaces (Ubuntu: an AppArmor profile for Chromium; " +
      "containers: a seccomp profile that permits them), or install Debian's package chromium-sandbox",
  ],
  [
    /\$DISPLAY|X ?server/i,
    "this machine has no display. Log in on another machine, export the cookies and save them with archive-node session add",
  ],
  [/Timeout \d+ms exceeded/, "it did not respond in time. Check that the machine has free memory and processor time"],
];

/** @param error - of Playwright's `launch` */
export function startFailure(error: unknown): CrawlError {
  const text = stripVTControlCharacters(messageOf(error));
  const known = CAUSES.find(([pattern]) => pattern.test(text))?.[1];
  const cause =
    known ??
    `${evidenceIn(text).slice(-MAX_QUOTED_CHARS)}. Repair its installation, or set ARCHIVE_NODE_CHROMIUM to one that works`;
  return new CrawlError("BROWSER_FAILED", { reason: `${NOT_STARTED}: ${cause}` }, { cause: error });
}

/** The status of a crawl has only the message of its last error. */
export function isStartFailure(message: string): boolean {
  return message.includes(NOT_STARTED);
}

function evidenceIn(text: string): string {
  const printed = Array.from(text.matchAll(/\[err\] (.*\S)/g), ([, line = ""]) => line);
  const exit = /<process did exit: (.*)>/.exec(text)?.[1];
  const [summary = ""] = text.split("\n");
  return (
    printed.find((line) => line.includes("FATAL")) ??
    printed.at(-1) ??
    (exit === undefined ? summary : `it ended with ${exit}`)
  );
}
