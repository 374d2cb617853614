/** A command whose reader has closed the pipe, as `head` does. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";

const PROGRAM = join(import.meta.dirname, "../../../node/bin/archive-node");

test("it ends without a stack trace", async () => {
  const child = spawn(process.execPath, [PROGRAM, "--version"]);
  child.stdout.destroy();
  const [printed] = await Promise.all([text(child.stderr), once(child, "exit")]);
  expect([printed, child.exitCode]).toEqual(["", 0]);
});
