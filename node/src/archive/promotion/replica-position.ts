/** Reports how much a replica has while it gets nothing new, so that a promotion can state what could be lost. */
import { closeSync, fstatSync, openSync, readSync, statSync } from "node:fs";
import type { RoleReport } from "../../contract/admin/primary-assignment.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import type { Follower } from "../replica/follower.ts";

type Position = Pick<RoleReport, "journalBytes" | "completeUntil">;

const TAIL_BYTES = 4_096;
const TIME_OF_LINE = /"(?:receivedAt|withdrawnAt|editedAt)":"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)[.\d]*Z"\}\n$/;

/** @param journal - its path @returns takes whether the primary is active */
export function replicaPosition(
  journal: string,
  follower: Pick<Follower, "behind" | "isDisconnected" | "secondsBehind">,
): (isActive: boolean) => Position {
  /** Kept, because computing the time again may give the next second, which would look like a change. */
  let reported: Position = {};
  const cutOffAt = (journalBytes: number): Position => {
    const wasCurrentAt = new Date(Date.now() - follower.secondsBehind * 1_000);
    const completeUntil = follower.behind === 0 ? wholeSeconds(wasCurrentAt) : timeOfLastLine(journal);
    return { journalBytes, ...(completeUntil === undefined ? {} : { completeUntil }) };
  };
  return (isActive) => {
    const journalBytes = statSync(journal, { throwIfNoEntry: false })?.size ?? 0;
    if (follower.behind !== undefined && !follower.isDisconnected) {
      reported = {};
      return isActive ? {} : { journalBytes };
    }
    if (reported.journalBytes !== journalBytes) reported = cutOffAt(journalBytes);
    return reported;
  };
}

function timeOfLastLine(journal: string): string | undefined {
  const file = openSync(journal, "r");
  try {
    const tail = Buffer.alloc(TAIL_BYTES);
    const read = readSync(file, tail, 0, TAIL_BYTES, Math.max(0, fstatSync(file).size - TAIL_BYTES));
    const [, time] = TIME_OF_LINE.exec(tail.toString("utf8", 0, read)) ?? [];
    return time === undefined ? undefined : `${time}Z`;
  } finally {
    closeSync(file);
  }
}
