/**
 * Prepares the cluster of the end-to-end tests: loads the images and reinstalls the operator. After the last test the
 * operator is removed; the cluster stays.
 */
import type { TestProject } from "vitest/node";
import { clusterWithImages, provideBrowserImage } from "../../../tools/cluster/images.mjs";
import { type E2eCluster, givenCluster, reinstallOperator, removeOperator } from "./e2e-cluster.ts";

/** The image with Chromium takes over a minute to build. */
const FULL = process.env["ARCHIVE_TEST_FULL"] === "1";

/** Called by Vitest before the first test. What it returns is called after the last one. */
export async function setup(project: TestProject): Promise<() => Promise<void>> {
  const cluster = await provideCluster();
  await reinstallOperator(cluster);
  project.provide("e2eCluster", cluster);
  return () => removeOperator(cluster);
}

async function provideCluster(): Promise<E2eCluster> {
  const given = givenCluster();
  if (given !== undefined) return given;
  const { cluster, images } = await clusterWithImages("archive-test");
  const browser = FULL ? { browser: await provideBrowserImage(cluster) } : {};
  return { kubeconfig: cluster.kubeconfig, env: cluster.env, images: { ...images, ...browser } };
}
