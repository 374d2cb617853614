/** One status line for the parts of a test run, which run side by side. No dependencies. */
import { formatDuration } from "../../tools/scripts/steps.mjs";

const IS_TERMINAL = process.stdout.isTTY;
/** A terminal overwrites the line. A log keeps every one. */
const REFRESH_MS = IS_TERMINAL ? 1_000 : 120_000;
const CLEAR_LINE = IS_TERMINAL ? "\r\x1b[2K" : "";

/** @type {Set<() => string>} */
const running = new Set();
let timer;

/** Prints lines that stay. */
export function print(text) {
  process.stdout.write(`${CLEAR_LINE}${text}\n`);
}

function showStatus() {
  const line = `  ${formatDuration(performance.now())}: ${[...running].map((status) => status()).join("; ")}`;
  if (IS_TERMINAL) process.stdout.write(`${CLEAR_LINE}${line.slice(0, (process.stdout.columns || 80) - 1)}`);
  else print(line);
}

/**
 * @template T
 * @param {() => string} status shown until the work ends
 * @param {Promise<T>} work
 * @returns {Promise<T>}
 */
export async function withStatus(status, work) {
  if (running.size === 0) timer = setInterval(showStatus, REFRESH_MS);
  running.add(status);
  try {
    return await work;
  } finally {
    running.delete(status);
    if (running.size === 0) clearInterval(timer);
    process.stdout.write(CLEAR_LINE);
  }
}
