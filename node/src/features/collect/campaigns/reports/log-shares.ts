/** Divides the room that this archive gives to the logs of one campaign among their authors. Pure. */
import { keptRuns, REPORT_LIMITS } from "../../../../protocol/campaign-reports.ts";

export interface LogBudget {
  /** Number of the campaign's sites that this archive has approved. */
  readonly sites: number;
  /** Present node ids. */
  readonly members: readonly string[];
}

export interface Room {
  readonly bytes: number;
  /** Names the limit that is nearest. */
  readonly limit: string;
}

/** The sizes of the logs in bytes, by the present node id of their author. */
export type LogSizes = ReadonlyMap<string, readonly number[]>;

/** In allowances. One author can take one of the two that all have in common. */
const COMMON = 2;
const RESERVED = 0.5;

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);
const maxLogBytes = (sites: number): number => REPORT_LIMITS.logBytes + REPORT_LIMITS.logBytesPerSite * sites;

function room(what: string, maxBytes: number, usedBytes: number, sites: number): Room {
  const mib = Math.round(maxBytes / 1024 ** 2);
  return { bytes: maxBytes - usedBytes, limit: `${what} reached the limit of ${mib} MiB for ${sites} approved sites` };
}

export const roomInLog = (usedBytes: number, sites: number): Room =>
  room("its log of the run has", maxLogBytes(sites), usedBytes, sites);

/** What an author can add to any of its logs. */
export function roomOfAuthor(author: string, sizes: LogSizes, { sites, members }: LogBudget): Room {
  const logBytes = maxLogBytes(sites);
  // A run begins before the oldest one is deleted.
  const allowance = logBytes * (keptRuns(sites) + 1);
  const reservedFor = (id: string) => (members.includes(id) ? (allowance * RESERVED) / members.length : 0);
  // The logs from before sites were removed must leave room for the next run.
  const usedBy = (id: string) => sum((sizes.get(id) ?? []).map((bytes) => Math.min(bytes, logBytes)));
  const authors = [...sizes.keys()];
  const common = sum(authors.map((id) => Math.max(0, usedBy(id) - reservedFor(id))));
  const unusedReserve = Math.max(0, reservedFor(author) - usedBy(author));
  const [own, all] = ["its logs of all runs have", "the logs of all archives together have"];
  return nearest(
    room(own, allowance + reservedFor(author), usedBy(author), sites),
    room(all, allowance * COMMON, Math.min(common, allowance * COMMON) - unusedReserve, sites),
    // Members that the owner invites one after the other each bring a new reserve.
    room(all, allowance * (COMMON + RESERVED), sum(authors.map(usedBy)), sites),
  );
}

export const nearest = (...rooms: readonly [Room, ...Room[]]): Room =>
  rooms.reduce((least, one) => (one.bytes < least.bytes ? one : least));
