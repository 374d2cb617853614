/**
 * The README's two first commands, as an ordinary user on a machine that has only Node and git.
 *
 * @module-tag full
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { beforeAll, expect, onTestFinished, test } from "vitest";
import { onPlainMachine, preparePlainMachine } from "../run/plain-machine.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const LONG_MS = 45 * 60_000;

beforeAll(preparePlainMachine, LONG_MS);

function npm(script: string) {
  const child = spawn("env", onPlainMachine("npm", script), { stdio: ["ignore", "pipe", "pipe"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const run = { child, closed: once(child, "close"), printed: "" };
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (run.printed += String(chunk)));
  return run;
}

test("npm start serves a mirrored page", { timeout: LONG_MS }, async () => {
  const run = npm("start");
  const hasStarted = () => run.printed.includes("Ctrl-C stops them");
  await waitUntil("the archives", () => hasStarted() || run.child.exitCode !== null, { deadlineMs: LONG_MS });
  expect(hasStarted(), run.printed).toBe(true);
  const museum = run.printed.match(/http\S+(?=\/login)/g)?.at(-1);
  const page = await fetch(`${museum}/town/2021id_/https://council.example/`);
  expect(await page.text()).toContain("Mill Bridge is closed");
});

test("npm test passes, and says how to get what it skipped", { timeout: LONG_MS }, async () => {
  const run = npm("test");
  await run.closed;
  expect(run.child.exitCode, run.printed.slice(-10_000)).toBe(0);
  expect(run.printed).toContain("Chromium was not found. Install");
  expect(run.printed).toContain("Put micromamba on PATH");
});
