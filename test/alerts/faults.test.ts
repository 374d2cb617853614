/**
 * Each alert of the chart is silent, fires when its fault is caused on real processes, and resolves after the remedy.
 * Runs only with `ARCHIVE_TEST_FULL`.
 */
import { beforeAll, describe, type TestContext, test } from "vitest";
import { OPERATOR_NAMESPACE } from "../testkit/operator/operator-installation.ts";
import { s3Bucket } from "../testkit/servers/s3-bucket.ts";
import { S3_PROGRAM } from "../testkit/servers/s3-service.ts";
import { canMount } from "../testkit/volumes/small-volume.ts";
import { AlertCheck } from "./alert-check.ts";
import { type MonitoredCluster, startMonitoredCluster } from "./monitored-cluster.ts";
import { type Rule, renderedRules } from "./promtool.ts";
import { scenarioNamespace } from "./scenario-namespace.ts";
import { LOCAL_FAULTS } from "./scenarios/all.ts";
import { OPERATOR_FAULTS } from "./scenarios/operator.ts";
import type { Scenarios } from "./scenarios/scenario.ts";

const SCENARIO_MS = 900_000;

const newBucket = (skip: (reason: string) => never) =>
  S3_PROGRAM === undefined ? skip("the S3 server needs micromamba") : s3Bucket();

describe.skipIf(!canMount())("with real faults (needs root)", { timeout: SCENARIO_MS }, () => {
  let cluster: MonitoredCluster;
  let rules: readonly Rule[];

  beforeAll(async () => {
    rules = await renderedRules(OPERATOR_NAMESPACE);
    cluster = await startMonitoredCluster();
    return () => cluster[Symbol.asyncDispose]();
  }, SCENARIO_MS);

  async function run([name, scenario]: [string, Scenarios[string]], { skip, expect }: TestContext): Promise<void> {
    const rule = rules.find(({ alert }) => alert === name);
    if (rule === undefined) throw new Error(`the chart has no alert ${name}`);
    await using place = await scenarioNamespace(cluster);
    const alert = new AlertCheck(rule, () => place.scrape());
    await scenario({ alert, cluster, place, newBucket: () => newBucket(skip), skip });
    expect(alert.passed).toEqual(["silent", "fires", "resolves"]);
  }

  test.concurrent.for(Object.entries(LOCAL_FAULTS))("%s fires and resolves", run);

  test.for(Object.entries(OPERATOR_FAULTS))("%s fires and resolves", run);
});
