/**
 * Locks between processes, which become free however their owner exits. No dependencies.
 *
 * Node has no call for file locks, and macOS has no `flock` command. So a lock is a folder with a named pipe that its owner keeps
 * open. It is taken by renaming such a folder into place, which fails while the one there has files. Their names are unique, so
 * removing those of a dead owner cannot affect its successor.
 */
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import {
  closeSync,
  constants,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { CACHE } from "../cluster/cache-folder.mjs";
import { PlainError } from "./steps.mjs";

const LOCKS = join(CACHE, "locks");
const POLL_MS = 100;

/**
 * Removes what a former owner has left.
 *
 * @param {string} lock
 * @returns {string | undefined} who holds the lock
 */
function livingOwner(lock) {
  mkdirSync(lock, { recursive: true });
  const files = readdirSync(lock).map((name) => join(lock, name));
  for (const pipe of files.filter((path) => path.endsWith(".pipe"))) {
    try {
      closeSync(openSync(pipe, constants.O_WRONLY | constants.O_NONBLOCK));
      return readFileSync(`${pipe}.owner`, "utf8");
    } catch (error) {
      // ENXIO: no process has the pipe open.
      if (error.code !== "ENXIO" && error.code !== "ENOENT") throw error;
    }
  }
  for (const path of files) rmSync(path, { force: true });
  return undefined;
}

/**
 * @param {string} lock
 * @returns {(() => void) | undefined} releases it; `undefined` if another process was faster
 */
function tryLock(lock) {
  const id = randomUUID();
  const claim = join(LOCKS, id);
  const pipe = join(claim, `${id}.pipe`);
  mkdirSync(claim);
  writeFileSync(`${pipe}.owner`, `process ${process.pid} (${process.argv.slice(1).join(" ")})`);
  execFileSync("mkfifo", [pipe], { env: { PATH: `${process.env.PATH}:/usr/bin` } });
  const reader = openSync(pipe, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    renameSync(claim, lock);
  } catch (error) {
    closeSync(reader);
    rmSync(claim, { recursive: true });
    if (error.code === "ENOTEMPTY" || error.code === "EEXIST") return undefined;
    throw error;
  }
  return () => {
    for (const name of [`${id}.pipe`, `${id}.pipe.owner`]) rmSync(join(lock, name), { force: true });
    closeSync(reader);
  };
}

/**
 * @param {string} name
 * @param {(owner: string) => void} onTaken called once for each owner that is waited for
 */
async function acquire(name, onTaken) {
  const lock = join(LOCKS, name.replaceAll(" ", "-"));
  for (let reported; ; await delay(POLL_MS)) {
    const owner = livingOwner(lock);
    const release = owner === undefined ? tryLock(lock) : undefined;
    if (release !== undefined) return release;
    if (owner !== undefined && owner !== reported) onTaken(owner);
    reported = owner;
  }
}

/** Holds the lock NAME while `work` runs; if another process holds it, prints the owner and waits. */
export async function locked(name, work) {
  const release = await acquire(name, (owner) => {
    process.stdout.write(`  waiting for ${owner}, which holds the lock: ${name}\n`);
  });
  return await Promise.resolve().then(work).finally(release);
}

/**
 * Holds the lock NAME while `work` runs; does not wait for it.
 *
 * @param {string} scope distinguishes locks with the same name
 * @throws {PlainError} another process has it: one line that names it
 */
export async function alone(name, work, scope = "") {
  const release = await acquire(`${name} ${scope}`.trim(), (owner) => {
    throw new PlainError(`${name} is running already, as ${owner}. Wait until it ends, then run this again.`);
  });
  return await Promise.resolve().then(work).finally(release);
}
