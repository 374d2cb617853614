/** A job makes the same change, or asks for the same answer, in archives of any size. This measures and compares jobs. */
import { messageOf } from "../../../node/src/contract/coded-error.ts";
import type { Bytes } from "./meter.ts";
import { takeProfile } from "./statement-profile.ts";
import type { Subject } from "./subject.ts";

export interface Job {
  readonly name: string;
  /** The operation or the route that it measures. */
  readonly covers?: string;
  /** Is not measured. */
  readonly prepare?: (subject: Subject) => Promise<unknown>;
  readonly run: (subject: Subject) => Promise<unknown>;
  /** The background work that follows belongs to it. */
  readonly isChange?: boolean;
  /** Why it may grow with the archive. It is only reported. */
  readonly exempt?: string;
}

export interface Measurement extends Bytes {
  readonly ms: number;
  readonly failure?: string;
  /** Is empty unless the subject is profiled. */
  readonly statements: readonly string[];
}

export type Measurements = ReadonlyMap<string, Measurement>;

const TARGET = { factor: 1.5, moreBytes: 5_000_000 };

export async function measure(
  subject: Subject,
  jobs: readonly Job[],
  onJob: (job: Job, measurement: Measurement) => void = () => {},
): Promise<Measurements> {
  const measurements = new Map<string, Measurement>();
  for (const job of jobs) {
    let failure: string | undefined;
    const attempt = (step: Job["prepare"]) => step?.(subject).catch((error: unknown) => (failure ??= messageOf(error)));
    if (job.prepare !== undefined) {
      await attempt(async () => job.prepare?.(subject));
      await subject.settle();
    }
    await subject.reset();
    const startMs = performance.now();
    await attempt(async () => job.run(subject));
    const ms = performance.now() - startMs;
    if (job.isChange === true) await subject.settle();
    const bytes = await subject.bytes();
    const measurement = { ...bytes, ms, statements: await takeProfile(subject.folder), ...(failure && { failure }) };
    measurements.set(job.name, measurement);
    onJob(job, measurement);
  }
  return measurements;
}

/** @returns why the job misses the target, if it does */
export function missOf(small: Measurement, large: Measurement): string | undefined {
  const failure = large.failure ?? small.failure;
  if (failure !== undefined) return `failed: ${failure}`;
  const misses = (["read", "written"] as const)
    .filter((kind) => large[kind] > TARGET.factor * small[kind] + TARGET.moreBytes)
    .map((kind) => `${(large[kind] / 1e6).toFixed(1)} MB ${kind} instead of ${(small[kind] / 1e6).toFixed(1)}`);
  return misses.length === 0 ? undefined : misses.join(", ");
}
