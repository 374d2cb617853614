/** The network and the buckets of a consortium, and their simulated form. */
import { type Bucket, simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import type { Member } from "./member.ts";

/** As on a machine that does not synchronize its clock. */
const MAX_CLOCK_OFFSET_MS = 20_000;

export interface Surroundings {
  /** Called for each archive before its first start. */
  readonly prepare?: (member: Member) => void;
  /** The port at which one archive reaches another. */
  readonly link: (from: Member, to: Member) => Promise<number>;
  readonly partition: (side: readonly Member[], others: readonly Member[]) => void;
  readonly bucket: () => Promise<Bucket>;
}

/** A partition is silent, and no clock is right. */
export const SIMULATED_SURROUNDINGS: Surroundings = {
  prepare: (member) => {
    member.clockOffsetMs = Math.round((2 * Math.random() - 1) * MAX_CLOCK_OFFSET_MS);
    for (const dataDir of [member.dataDir, member.identityDir])
      world.setClockOffset({ dataDir }, `${member.clockOffsetMs / 1_000}s`);
  },
  link: async (_from, to) => to.port,
  partition: (side, others) => world.partition(side, others),
  bucket: simulatedBucket,
};
