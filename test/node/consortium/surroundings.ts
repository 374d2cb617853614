/** The network and the buckets of a consortium, and their simulated form. */
import { type Bucket, simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import type { Member } from "./member.ts";

/** As on a machine that does not synchronize its clock. */
const MAX_CLOCK_OFFSET_MS = 20_000;

export interface Surroundings {
  /** Called for each archive before its first start. */
  readonly prepare?: (member: Member) => void;
  /** Adds to the usual error of the archive's clock. Absent if clocks cannot be set. */
  readonly setClock?: (member: Member, aheadMs: number) => void;
  /** The port at which one archive reaches another. */
  readonly link: (from: Member, to: Member) => Promise<number>;
  readonly partition: (side: readonly Member[], others: readonly Member[]) => void;
  readonly bucket: () => Promise<Bucket>;
}

function setClock(member: Member, aheadMs: number): void {
  for (const dataDir of [member.dataDir, member.identityDir])
    world.setClockOffset({ dataDir }, `${(member.clockOffsetMs + aheadMs) / 1_000}s`);
}

/** A partition is silent, and no clock is right. */
export const SIMULATED_SURROUNDINGS: Surroundings = {
  prepare: (member) => {
    member.clockOffsetMs = Math.round((2 * Math.random() - 1) * MAX_CLOCK_OFFSET_MS);
    setClock(member, 0);
  },
  setClock,
  link: async (_from, to) => to.port,
  partition: (side, others) => world.partition(side, others),
  bucket: simulatedBucket,
};
