/** Runs one sample archive as an ordinary `archive-node serve` on loopback, and sends it commands. */
import { once } from "node:events";
import { open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { messageOf } from "../../node/src/contract/coded-error.ts";
import type { OperationInput, OperationName, OperationResult } from "../../node/src/features/operations.ts";
import { callRunningNode } from "../../node/src/start/control/control-client.ts";
import { END_WITH_PARENT, startChild } from "../../tools/scripts/children.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";
import type { ArchivePlan } from "./archives.ts";
import { choosePort } from "./ports.ts";

const PROGRAM = join(import.meta.dirname, "../../node/bin/archive-node");
/** Otherwise an inviter does not call the loopback address that its invitee announces. */
const LOCAL_PEERS = ["--allow-net", "127.0.0.1/32"];
const ATTEMPTS = 5;
const READY_MS = 180_000;
const REQUEST_MS = 120_000;
const QUOTED_LINES = 5;

export interface Archive extends ArchivePlan {
  readonly dataDir: string;
  readonly nodeId: string;
  readonly peerUrl: string;
  readonly webUrl: string;
  readonly loginLink: string;
  /** Resolves when the process has exited, with a report. */
  readonly ended: Promise<PlainError>;
}

/** @throws {PlainError} it exited, with the end of its log */
export async function startArchive(
  plan: ArchivePlan,
  folder: string,
  firstPort: number | undefined,
  attempt = 1,
): Promise<Archive> {
  const dataDir = join(folder, plan.name);
  const logFile = `${dataDir}.log`;
  const listen = `127.0.0.1:${await choosePort(plan.peerPortOffset, firstPort)}`;
  const web = `127.0.0.1:${await choosePort(plan.webPortOffset, firstPort)}`;
  await using log = await open(logFile, "w");
  const child = startChild(
    process.execPath,
    [END_WITH_PARENT, PROGRAM, "serve", "--data", dataDir, "--listen", listen, "--web", web, ...LOCAL_PEERS],
    {
      env: { ...process.env, ARCHIVE_TEST_BUNDLE: "1" },
      stdio: ["pipe", "pipe", log.fd],
    },
  );
  const ended = once(child, "exit").then(async ([code, signal]) => {
    const tail = (await readFile(logFile, "utf8").catch(String)).trimEnd().split("\n").slice(-QUOTED_LINES).join("\n");
    return new PlainError(`${plan.title} has exited (${code ?? signal}). The end of ${logFile}:\n${tail}`);
  });
  let isLate = false;
  using _deadline = setTimeout(() => {
    isLate = child.kill("SIGKILL");
  }, READY_MS);
  let loginLink = "";
  for await (const line of createInterface(child.stdout)) {
    loginLink ||= /http\S+\/login\?code=\S+/.exec(line)?.[0] ?? "";
    const [, peerUrl, nodeId, webUrl] = /^archive-node ready url=(\S+) node=(\S+) .* web=(\S+)$/.exec(line) ?? [];
    if (peerUrl && nodeId && webUrl) return { ...plan, dataDir, nodeId, peerUrl, webUrl, loginLink, ended };
  }
  if (isLate) throw new PlainError(`Waited ${READY_MS / 1_000} s for ${plan.title} to start. Its log is ${logFile}.`);
  const error = await ended;
  // Another program can take a port after it was found to be free.
  if (error.message.includes("EADDRINUSE") && attempt < ATTEMPTS)
    return await startArchive(plan, folder, firstPort, attempt + 1);
  throw error;
}

/** Uses the socket of the command line. */
export async function command<C extends OperationName>(
  archive: Archive,
  name: C,
  params: OperationInput<C>,
): Promise<OperationResult<C>> {
  const response = await callRunningNode(archive.dataDir, name, params).catch((error: unknown) => {
    throw new PlainError(`The command ${name} failed at ${archive.title}: ${messageOf(error)}`);
  });
  if (response === undefined) throw new PlainError(`${archive.title} is not running.`);
  return response.result;
}

export async function accessToken({ dataDir }: Archive): Promise<string> {
  return (await readFile(join(dataDir, "access-token"), "utf8")).trim();
}

/** Sends a file or a form with the archive's access token. */
export async function post(
  archive: Archive,
  path: string,
  body: Buffer | URLSearchParams,
  deadlineMs = REQUEST_MS,
): Promise<string> {
  const { title, webUrl } = archive;
  const headers = { authorization: `Bearer ${await accessToken(archive)}`, origin: webUrl };
  const signal = AbortSignal.timeout(deadlineMs);
  const fail = (error: unknown): never => {
    const late = `Waited ${deadlineMs / 1_000} s for ${title} to answer ${path}.`;
    throw new PlainError(signal.aborted ? late : `${title} did not answer ${path}: ${messageOf(error)}`);
  };
  const response = await fetch(webUrl + path, { method: "POST", headers, body, signal }).catch(fail);
  const text = await response.text().catch(fail);
  if (!response.ok) throw new PlainError(`${title} refused ${path} with status ${response.status}: ${text}`);
  return text;
}
