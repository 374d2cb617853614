/**
 * Makes the cluster of the end-to-end tests ready: with the images, and with the operator freshly installed. The cluster stays, and
 * the operator goes after the last test.
 */
import type { TestProject } from "vitest/node";
import { clusterWithImages, provideBrowserImage } from "../cluster/images.mjs";
import { type E2eCluster, givenCluster, reinstallOperator, removeOperator } from "./e2e-cluster.ts";

/** The image with Chromium takes a minute and more to build. */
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
