/** Real files. An asynchronous call does its work synchronously, at a moment that the seed decides. Nothing is flushed. */
import fs, { type PathLike, type StatOptions } from "node:fs";
import { callBackLater, currentThread, later, simulation } from "../core/simulation.ts";
import { type Content, FileHandle } from "./file-handle.ts";
import { noticeChange, withVirtualTimes } from "./file-times.ts";
import { type AnyFunction, refuse, replace } from "./replace.ts";

const real = { ...fs };
const STANDARD_ERROR = 2;
/** 256 GiB, half of it free. */
const VOLUME = { type: 0xef53, bsize: 4_096, blocks: 2 ** 26, bfree: 2 ** 25, bavail: 2 ** 25, files: 0, ffree: 0 };
const WITH_PROMISES =
  `access chmod chown copyFile cp link lstat mkdir mkdtemp readFile readdir readlink realpath rename rm
  rmdir stat statfs symlink truncate unlink utimes`.split(/\s+/);
const WITH_CALLBACKS = "close fstat fsync open read readFile readdir stat write writev".split(" ");

const openFiles = new Map<
  number,
  { readonly path: string; readonly isWritable: boolean; readonly disown: () => void }
>();

function openSync(path: PathLike, flags: string | number = "r", mode?: number): number {
  const fd = real.openSync(path, flags, mode);
  const disown = currentThread().fileOwner.own(() => closeSync(fd));
  openFiles.set(fd, { path: String(path), isWritable: flags !== "r", disown });
  return fd;
}

function closeSync(fd: number): void {
  const file = openFiles.get(fd);
  if (file?.isWritable === true) noticeChange({ path: file.path, fd }, real.fstatSync(fd));
  file?.disown();
  openFiles.delete(fd);
  real.closeSync(fd);
}

function writeSync(fd: number, data: string, ...range: []): number {
  const stream = fd === STANDARD_ERROR ? currentThread().process.stdio?.stderr : undefined;
  if (stream === undefined) return real.writeSync(fd, data, ...range);
  stream.write(data);
  return Buffer.byteLength(data);
}

function utimesSync(path: string, atime: Date | number, mtime: Date | number): void {
  real.utimesSync(path, atime, mtime);
  const stats = real.statSync(path);
  const file = noticeChange({ path }, stats);
  if (file !== undefined) file.mtime = Math.round(stats.mtimeMs);
}

function mkdtempSync(prefix: string): string {
  if (!prefix.startsWith(simulation().folder)) return real.mkdtempSync(prefix);
  const path = prefix + simulation().randomBytes(4).toString("hex");
  real.mkdirSync(path, { mode: 0o700 });
  return path;
}

const open = (...args: Parameters<typeof openSync>): Promise<FileHandle> =>
  later("file", () => new FileHandle(openSync(...args)));

type WriteOptions = { readonly flag?: string; readonly mode?: number; readonly encoding?: BufferEncoding };

/** In several events, so that others can see the file while it is empty. */
const writeWith =
  (usualFlag: string) =>
  async (path: string, content: Content, options: WriteOptions | BufferEncoding = {}): Promise<void> => {
    const { flag, mode, encoding }: WriteOptions = typeof options === "string" ? { encoding: options } : options;
    await using handle = await open(path, flag ?? usualFlag, mode);
    await handle.writeFile(content, encoding);
  };

const callSync = (name: string, args: readonly unknown[]): unknown =>
  (Reflect.get(fs, `${name}Sync`) as AnyFunction)(...args);

const withCallback =
  (name: string) =>
  (...args: unknown[]): void => {
    const done = args.pop() as AnyFunction;
    callBackLater("file", () => [callSync(name, args), args[1]], done);
  };

export function simulateFiles(): void {
  replace(fs, {
    openSync,
    closeSync,
    writeSync,
    utimesSync,
    mkdtempSync,
    fsyncSync: () => {},
    fdatasyncSync: () => {},
    statfsSync: (path: PathLike) => Object.assign(real.statfsSync(path), VOLUME),
    statSync: (path: PathLike, options?: StatOptions) =>
      withVirtualTimes({ path: String(path) }, real.statSync(path, options)),
    lstatSync: (path: PathLike, options?: StatOptions) =>
      withVirtualTimes({ path: String(path) }, real.lstatSync(path, options)),
    fstatSync: (fd: number, options?: StatOptions) =>
      withVirtualTimes({ path: openFiles.get(fd)?.path ?? "", fd }, real.fstatSync(fd, options)),
  });
  for (const name of WITH_CALLBACKS) replace(fs, { [name]: withCallback(name) });
  for (const name of WITH_PROMISES)
    replace(fs.promises, { [name]: (...args: unknown[]) => later("file", () => callSync(name, args)) });
  replace(fs.promises, { open, writeFile: writeWith("w"), appendFile: writeWith("a") });
  refuse(fs.promises, ["glob", "opendir", "watch"]);
  refuse(fs, ["openAsBlob", "watch", "watchFile"]);
}
