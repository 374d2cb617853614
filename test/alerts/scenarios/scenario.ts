/** A scenario causes the fault that an alert is meant for, and applies the remedy. */
import type { S3Bucket } from "../../testkit/servers/s3-bucket.ts";
import type { AlertCheck } from "../alert-check.ts";
import type { MonitoredCluster } from "../monitored-cluster.ts";
import type { ScenarioNamespace } from "../scenario-namespace.ts";

export interface ScenarioContext {
  /** A scenario passes `isSilent`, `fires` and `resolves`, in this order. */
  readonly alert: AlertCheck;
  readonly cluster: MonitoredCluster;
  readonly place: ScenarioNamespace;
  /** An empty bucket. Skips the scenario where no S3 server is installed. */
  readonly newBucket: () => Promise<S3Bucket>;
  readonly skip: (reason: string) => never;
}

/** By the name of the alert. */
export type Scenarios = Readonly<Record<string, (context: ScenarioContext) => Promise<void>>>;

export const MINUTE_MS = 60_000;
