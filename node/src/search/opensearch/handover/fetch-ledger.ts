/**
 * Lets a newly promoted primary download the former primary's ledger: its SQLite database of what OpenSearch holds. The
 * download resumes where it stopped, even after either of the two has restarted.
 */
import { createWriteStream, statSync } from "node:fs";
import { readdir, rename, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import { json } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { messageOf } from "../../../contract/coded-error.ts";
import { MEMBER_PATHS, type OfferedLedger } from "../../../model/replicas/member-api.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import type { MemberResponse } from "../../../platform/outgoing/member-connection.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { backoffMs } from "../../../platform/scheduling/backoff.ts";
import { HandoverError } from "./errors.ts";

export interface FormerPrimary {
  readonly url: string;
  /** Whether the configuration still lists the former primary among the replicas of this archive. */
  readonly isMember: boolean;
  readonly request: (method: "GET" | "DELETE", path: string, signal: AbortSignal) => Promise<MemberResponse>;
}

export interface FetchParts {
  readonly former: FormerPrimary;
  readonly folder: string;
  /** The download is given up after this time without progress. */
  readonly patienceMs: number;
  readonly nowMs: () => number;
  /** @throws if the volume has no room for so many bytes */
  readonly checkRoom: (bytes: number) => Promise<void>;
  readonly onOffer: (offered: OfferedLedger) => void;
  /** Called with the reason for each failed attempt. */
  readonly onWaiting: (reason: string) => void;
}

/**
 * The delays between attempts to download from the former primary. They are short, because a former primary that is told to
 * shut down waits only a few seconds for the next request.
 */
const RETRY = { firstMs: 250, maxMs: 3_000 } as const;
const PART = ".part";

/**
 * Downloads the former primary's ledger (its database of what OpenSearch holds) to the path `to`, and retries after
 * failures.
 *
 * @throws {HandoverError} if the ledger is not offered, the former primary is no longer a replica, or nothing arrives for
 *   `patienceMs`
 */
export async function fetchLedger(parts: FetchParts, to: string, signal: AbortSignal): Promise<void> {
  const { former, folder, patienceMs, nowMs } = parts;
  let progress = { bytes: 0, atMs: nowMs() };
  for (let failures = 1; ; failures += 1) {
    let part = "";
    try {
      const offered = await offeredLedger(former, signal);
      parts.onOffer(offered);
      part = join(folder, `${encodeURIComponent(offered.id)}${PART}`);
      await download(parts, offered, part, signal);
      return await rename(part, to);
    } catch (error) {
      signal.throwIfAborted();
      if (error instanceof HandoverError) throw error;
      const reason = messageOf(error);
      if (sizeOf(part) > progress.bytes) progress = { bytes: sizeOf(part), atMs: nowMs() };
      if (nowMs() - progress.atMs >= patienceMs)
        throw new HandoverError("NOT_RECEIVED", { minutes: Math.round(patienceMs / 60_000), reason });
      parts.onWaiting(reason);
    }
    await background.pause(backoffMs(RETRY, failures), { signal });
  }
}

/**
 * Tells the former primary that its ledger (its database of what OpenSearch holds) is no longer needed, so that it deletes
 * it.
 */
export async function releaseLedger(former: FormerPrimary, id: string, signal: AbortSignal): Promise<void> {
  await (await former.request("DELETE", ledgerPath(id), signal)).body.dump();
}

async function offeredLedger(former: FormerPrimary, signal: AbortSignal): Promise<OfferedLedger> {
  if (!former.isMember) throw new HandoverError("NO_LONGER_MEMBER", { url: former.url });
  const { status, body } = await former.request("GET", MEMBER_PATHS.ledger, signal);
  if (status === 200) return (await json(body)) as OfferedLedger;
  await body.dump();
  if (status === 404) throw new HandoverError("NOT_OFFERED", {});
  throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status} for its ledger` });
}

async function download(parts: FetchParts, offered: OfferedLedger, part: string, signal: AbortSignal): Promise<void> {
  for (const name of await readdir(parts.folder))
    if (name.endsWith(PART) && name !== basename(part)) await rm(join(parts.folder, name));
  const start = sizeOf(part);
  await parts.checkRoom(Math.max(0, offered.sizeBytes - start));
  const { status, body } = await parts.former.request("GET", `${ledgerPath(offered.id)}?start=${start}`, signal);
  if (status !== 200) {
    await body.dump();
    throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status} for its ledger` });
  }
  await pipeline(body, createWriteStream(part, { flags: "a", flush: true, mode: 0o600 }), { signal });
  if (sizeOf(part) < offered.sizeBytes) throw new PeerError("BAD_ANSWER", { reason: "its ledger ends early" });
}

const ledgerPath = (id: string): string => `${MEMBER_PATHS.ledger}/${encodeURIComponent(id)}`;
const sizeOf = (file: string): number => statSync(file, { throwIfNoEntry: false })?.size ?? 0;
