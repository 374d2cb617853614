/** The commands of `archive-node` and their dispatch. A command returns its exit code. */

import { EXIT_CODES } from "../../contract/exit-codes.ts";
import { StartError } from "../../platform/config/errors.ts";
import type { CommandIo } from "./command-io.ts";
import { exitCodeOf, messageOf } from "./exit-code.ts";
import { helpText } from "./help.ts";

type Command = (args: readonly string[]) => Promise<number>;

/** Each command is loaded when it is used, so that `warc check` does not have to load the server. */
const COMMANDS: Readonly<Record<string, () => Promise<Command>>> = {
  serve: async () => (await import("./serve.ts")).serve,
  identity: async () => (await import("./identity.ts")).identity,
  crawl: async () => interruptible((await import("./crawl.ts")).crawl),
  withdraw: async () => (await import("./withdraw.ts")).withdraw,
  "withdraw-page": async () => (await import("./withdraw.ts")).withdrawPage,
  free: async () => (await import("./free.ts")).free,
  freed: async () => (await import("./free.ts")).freed,
  verify: async () => (await import("./verify.ts")).verify,
  rebuild: async () => (await import("./rebuild.ts")).rebuild,
  "peer add": async () => (await import("./peer.ts")).peerAdd,
  "peer list": async () => (await import("./peer.ts")).peerList,
  "peer remove": async () => (await import("./peer.ts")).peerRemove,
  backup: async () => interruptible((await import("./backup.ts")).backup),
  backups: async () => interruptible((await import("./backup.ts")).backups),
  restore: async () => interruptible((await import("./backup.ts")).restore),
  "peer approve": async () => (await import("./peer.ts")).peerApprove,
  "peer block": async () => (await import("./peer.ts")).peerBlock,
  "policy add": async () => (await import("./policy.ts")).policyAdd,
  "policy list": async () => interruptible((await import("./policy.ts")).policyList),
  "policy remove": async () => (await import("./policy.ts")).policyRemove,
  "session login": async () => interruptible((await import("./session.ts")).sessionLogin),
  "session add": async () => (await import("./session.ts")).sessionAdd,
  "session list": async () => (await import("./session.ts")).sessionList,
  "session remove": async () => (await import("./session.ts")).sessionRemove,
  "token create": async () => (await import("./token.ts")).tokenCreate,
  "token list": async () => (await import("./token.ts")).tokenList,
  "token revoke": async () => (await import("./token.ts")).tokenRevoke,
  "warc check": async () => {
    const { runWarcCheck } = await import("./warc-check.ts");
    return interruptible(runWarcCheck);
  },
  "warc index": async () => {
    const { runWarcIndex } = await import("./warc-index.ts");
    return interruptible(runWarcIndex);
  },
};

/**
 * The first Ctrl-C stops a command after the current record, without a message. The second one stops it immediately.
 */
function interruptible(run: (args: readonly string[], io: CommandIo) => Promise<number>): Command {
  return async (args) => {
    const interrupted = new AbortController();
    process.once("SIGINT", () => interrupted.abort());
    try {
      return await run(args, { stdout: process.stdout, stderr: process.stderr, signal: interrupted.signal });
    } catch (error) {
      if (!interrupted.signal.aborted) throw error;
      return EXIT_CODES.interrupted;
    }
  };
}

export async function runCommandLine(args: readonly string[]): Promise<number> {
  try {
    const [first, second] = args;
    if (first === undefined || first === "help" || args.includes("--help")) {
      process.stdout.write(helpText(args));
      return first === undefined ? EXIT_CODES.usage : EXIT_CODES.ok;
    }
    const load = COMMANDS[first] ?? COMMANDS[`${first} ${second}`];
    if (load === undefined)
      throw new StartError("BAD_USAGE", { reason: `unknown command "${first}"; see archive-node help` });
    const command = await load();
    return await command(args.slice(first in COMMANDS ? 1 : 2));
  } catch (error) {
    process.stderr.write(`archive-node: ${messageOf(error)}\n`);
    return exitCodeOf(error);
  }
}
