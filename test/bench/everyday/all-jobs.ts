/** All jobs of the bench, in their order. */
import { readFile } from "node:fs/promises";
import { ADMIN_PATHS } from "../../../node/src/contract/admin/admin-api.ts";
import { OPERATIONS } from "../../../node/src/features/operations.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { type ConfiguredNode, configuredNode } from "../../testkit/nodes/node-config.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { coreJobs, FIRST_JOB } from "./core-jobs.ts";
import { smallFile } from "./fixed-content.ts";
import type { Job } from "./job.ts";
import { operationJobs, REMOVALS, UNMEASURED_OPERATIONS } from "./operation-jobs.ts";
import { readingRoutes, routeJobs, unmeasuredReason } from "./route-jobs.ts";
import type { Subject } from "./subject.ts";

const HOME_PAGES = 1_000;

const BACKGROUND: readonly Job[] = [
  { name: "idle for 15 minutes", run: (subject) => subject.skipRounds(10) },
  {
    name: "the jobs of a day",
    run: (subject) => subject.skip("day"),
    isChange: true,
  },
];

/** The node runs as in a pod, and the operator polls its reports. */
function operatorJobs(cleanUp: AsyncDisposableStack): readonly Job[] {
  const pods = new WeakMap<Subject, ConfiguredNode>();
  const prepare = async (subject: Subject): Promise<void> => {
    const { dataDir } = subject.node;
    const pod = cleanUp.use(await configuredNode({ dataDir }));
    pods.set(subject, pod);
    const { files, listen } = JSON.parse(await readFile(pod.configFile, "utf8")) as Record<string, object>;
    await subject.start({ listen, files: { ...files, keys: dataFiles(dataDir).keys } });
  };
  const poll = async (subject: Subject): Promise<void> => {
    for (const report of ["status", "peers", "policies", "discoveries", "collections", "crawls", "groups"] as const) {
      const response = await pods.get(subject)?.client.call(ADMIN_PATHS[report]);
      if (response?.status !== 200) throw new Error(`status ${response?.status} for ${report}`);
    }
  };
  return [
    { name: "the operator's poll", prepare, run: poll },
    { name: "the operator's poll after a new file", prepare: (subject) => subject.add(smallFile("choir")), run: poll },
  ];
}

export interface Plan {
  readonly jobs: readonly Job[];
  /** Names of operations and routes, by the reason why they have no job. */
  readonly unmeasured: Readonly<Record<string, readonly string[]>>;
}

/** @throws {Error} an operation or a route has neither a job nor a reason */
export async function allJobs(cleanUp: AsyncDisposableStack): Promise<Plan> {
  const website = cleanUp.use(
    await startWebsite((path) =>
      path === "/source.warc" ? smallFile("source").toString() : `<title>Club</title><p>The page ${path} of the club.`,
    ),
  );
  const routes = await readingRoutes();
  const jobs = [
    FIRST_JOB,
    ...coreJobs(HOME_PAGES),
    ...operationJobs(website.url),
    ...routeJobs(routes, cleanUp),
    ...BACKGROUND,
    ...REMOVALS,
    ...operatorJobs(cleanUp),
  ];
  const known = new Set([...jobs.map(({ covers }) => covers), ...Object.values(UNMEASURED_OPERATIONS).flat()]);
  const forgotten = Object.keys(OPERATIONS).filter((name) => !known.has(name));
  if (forgotten.length > 0)
    throw new Error(`these operations need a job, or a reason to have none: ${forgotten.join(", ")}`);
  const unmeasured: Record<string, readonly string[]> = { ...UNMEASURED_OPERATIONS };
  for (const route of routes) {
    const reason = unmeasuredReason(route);
    if (reason !== undefined) unmeasured[reason] = [...(unmeasured[reason] ?? []), route.url];
  }
  return { jobs, unmeasured };
}
