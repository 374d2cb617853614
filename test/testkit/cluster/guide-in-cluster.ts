/** Runs the commands of a page of the manual against the end-to-end cluster. */
import { copyFile, cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { CHART } from "../../../demo/kubernetes/release.mjs";
import { output } from "../../../tools/scripts/command.mjs";
import type { startBucketInCluster } from "./bucket-in-cluster.ts";
import type { E2eCluster } from "./e2e-cluster.ts";

type Bucket = Awaited<ReturnType<typeof startBucketInCluster>>;

/** The commands of each section that has some, by heading, with the values that a reader would enter. */
export async function commandsBySection(
  page: string,
  entered: Readonly<Record<string, string>>,
): Promise<ReadonlyMap<string, string>> {
  const text = await readFile(new URL(`../../../docs/${page}`, import.meta.url), "utf8");
  const sections = text.split(/^## /m).map((section): [string, string] => [
    section.slice(0, section.indexOf("\n")),
    [...section.matchAll(/```sh\n(.*?)```/gs)]
      .map(([, block]) => block)
      .join("")
      .replaceAll(/^(\w+)=.*$/gm, (line, variable: string) =>
        variable in entered ? `${variable}=${entered[variable]}` : line,
      ),
  ]);
  return new Map(sections.filter(([, commands]) => commands !== ""));
}

const END_OF_SECTION = "=== end of section ===";

/**
 * Runs the sections in one shell, in `folder`, and stops at the first command that fails.
 *
 * @returns what each section prints
 */
export async function runSections(
  cluster: E2eCluster,
  sections: readonly string[],
  { folder, deadlineMs }: { readonly folder: string; readonly deadlineMs: number },
): Promise<readonly string[]> {
  // Pages change the context.
  const kubeconfig = join(folder, "kubeconfig");
  await copyFile(cluster.kubeconfig, kubeconfig);
  const script = sections.join(`echo; echo '${END_OF_SECTION}'\n`);
  await writeFile(join(folder, "pages.sh"), `trap 'kill $(jobs -p) 2>/dev/null || true' EXIT\n${script}`);
  const printed = await output(
    "timeout",
    ["--foreground", `${deadlineMs / 1000}`, "bash", "-euxo", "pipefail", "pages.sh"],
    {
      cwd: folder,
      env: { ...cluster.env, KUBECONFIG: kubeconfig },
    },
  );
  return printed.split(END_OF_SECTION);
}

/** The chart and the bucket. The chart is copied into `folder`, and names the images, as that of a release does. */
export async function enteredValues({ images }: E2eCluster, folder: string, bucket: Bucket) {
  const chart = join(folder, "chart");
  await cp(CHART, chart, { recursive: true });
  const path = join(chart, "values.yaml");
  const values = parse(await readFile(path, "utf8")) as { image: object; nodeImage: object };
  Object.assign(values.image, images?.operator);
  Object.assign(values.nodeImage, images?.node);
  await writeFile(path, stringify(values));
  return {
    CHART: chart,
    S3_ENDPOINT: bucket.endpoint,
    S3_BUCKET: bucket.name,
    S3_KEY: bucket.key,
    S3_SECRET: bucket.secret,
  };
}
