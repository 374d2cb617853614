/**
 * Bench `group`: what an idle member of a group of 50 costs, with 50 and with 500 collections, and while an owner is
 * unreachable. The member is a real node in its own process. The 49 others are simulated in this one.
 */
import { setTimeout as pause } from "node:timers/promises";
import { FEDERATION_PATH } from "../../node/src/contract/identity/federation-url.ts";
import type { OperationInput, OperationName } from "../../node/src/features/operations.ts";
import { callRunningNode } from "../../node/src/start/control/control-client.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { COPIES, GROUP, type SimulatedGroup, SPACE_BYTES, simulatedGroup } from "./group/simulated-group.ts";
import { SimulatedMember } from "./group/simulated-member.ts";
import { processorMs, residentBytes, writtenBytes } from "./processes.ts";
import { percentile, table } from "./table.ts";

const MEMBERS = 50;
const SCENARIOS = [
  { collections: 50, isOwnerAway: false },
  { collections: 500, isOwnerAway: false },
  { collections: 500, isOwnerAway: true },
] as const;
const SETTLE_MS = Number(process.env["BENCH_GROUP_SETTLE_MS"] ?? 240_000);
/** Sessions are renewed every ten minutes, and the lists of holders are confirmed every five. */
const WATCHED_MS = Number(process.env["BENCH_GROUP_WATCHED_MS"] ?? 600_000);
const SAMPLES = 20;
const SOON = { deadlineMs: 600_000, everyMs: 2_000 };

/** The figures of one column, by the name of their row. */
type Figures = ReadonlyMap<string, number>;
type Started = Awaited<ReturnType<typeof start>>;

export async function run(): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const started: Started[] = [];
  // Generating a group blocks this thread for so long that a command to another member could time out.
  for (const scenario of SCENARIOS) started.push(await start(scenario, cleanUp));
  // The members hardly use the processor, so they run at the same time.
  const columns = await Promise.all(started.map(measure));
  const head = SCENARIOS.map(
    ({ collections, isOwnerAway }) => `${collections}${isOwnerAway ? ", one away" : " collections"}`,
  );
  const names = [...new Set(columns.flatMap((figures) => [...figures.keys()]))];
  const isRoute = (name: string) => name.includes(" /");
  const rows = [...names.filter((name) => !isRoute(name)), ...names.filter(isRoute).sort()];
  console.log(
    table(
      ["", ...head],
      rows.map((name) => [name, ...columns.map((figures) => figures.get(name) ?? 0)]),
    ),
  );
}

async function start({ collections, isOwnerAway }: (typeof SCENARIOS)[number], cleanUp: AsyncDisposableStack) {
  const members: SimulatedMember[] = [];
  while (members.length < MEMBERS - 1) members.push(cleanUp.use(await SimulatedMember.start()));
  const node = cleanUp.use(await startArchiveNode({ web: true, metrics: true, args: ["--allow-net", "127.0.0.1/32"] }));
  const real = { nodeId: node.nodeId, endpoint: `https://127.0.0.1:${new URL(node.url).port}${FEDERATION_PATH}` };
  const peers = members.map(({ peer }) => peer);
  return { node, members, isOwnerAway, group: simulatedGroup(real, peers, collections / MEMBERS) };
}

async function measure({ node, members, isOwnerAway, group }: Started): Promise<Figures> {
  await join(node, group, members).catch((error: unknown) => {
    throw new Error(`the member did not get its copies. Its log:\n${node.log()}`, { cause: error });
  });
  const owner = group.collections.find(({ placement }) => placement.holders.includes(node.nodeId))?.owner;
  if (isOwnerAway) await members.find(({ peer }) => peer.nodeId === owner)?.[Symbol.asyncDispose]();
  await pause(SETTLE_MS);
  const figures = await watch(node, members, WATCHED_MS);
  const { members: seen } = await command(node, "group-show", { name: GROUP });
  return new Map([...figures, ["members connected", seen.filter(({ health }) => health === "connected").length]]);
}

async function command<Name extends OperationName>(node: ArchiveNodeProcess, name: Name, input: OperationInput<Name>) {
  // On a busy machine, a member that is joining may not respond in time. All commands here can be repeated.
  const response = await waitUntil(name, () => callRunningNode(node.dataDir, name, input), { deadlineMs: 120_000 });
  return response.result;
}

async function join(node: ArchiveNodeProcess, group: SimulatedGroup, members: readonly SimulatedMember[]) {
  const own = group.collections.filter(({ owner }) => owner === node.nodeId);
  await using archive = new NodeArchive(node);
  for (const { name, isPrivate, files } of own) {
    await command(node, "collection-add", { name, access: isPrivate ? "Private" : "Public" });
    for (const { bytes } of files) await archive.upload(bytes, name);
  }
  const isUp = (nodeId: string) => members.find(({ peer }) => peer.nodeId === nodeId)?.isUp ?? true;
  for (const member of members) member.serve(group, isUp);
  const { nodeId: nodeID = "", endpoint = "" } = members[0]?.peer ?? {};
  const joins = { nodeID, endpoints: [endpoint], group: GROUP };
  await command(node, "group-save", { name: GROUP, space: SPACE_BYTES, joins });
  const isMember = async () => (await command(node, "group-show", { name: GROUP })).state === "Member";
  await waitUntil("the member to join", isMember, SOON);
  for (const member of members) member.follow(group);
  for (const { name } of own)
    await command(node, "collection-set", { name, fields: { group: GROUP, minCopies: String(COPIES) } });
  await untilAllKept(node, group);
}

/** The figures count only for a member that reaches all others, has its copies, and has verified its own collections. */
async function untilAllKept(node: ArchiveNodeProcess, { collections }: SimulatedGroup): Promise<void> {
  const isDone = async (): Promise<boolean> => {
    const view = await command(node, "group-show", { name: GROUP });
    const lacking = [
      ...view.members.filter(({ health }) => health !== "connected"),
      ...view.collections.filter(({ isAtRisk, reportedCopies }) => isAtRisk || reportedCopies < COPIES),
    ];
    if (lacking.length > 0) throw new Error(`${lacking.length} are not ready, such as ${JSON.stringify(lacking[0])}`);
    return view.collections.length === collections.length;
  };
  await waitUntil("every collection to have its copies", isDone, SOON);
}

async function watch(
  { pid }: ArchiveNodeProcess,
  members: readonly SimulatedMember[],
  forMs: number,
): Promise<Figures> {
  const logs = {
    sends: members.map(({ peer }) => ({ log: peer.requests, from: peer.requests.length })),
    receives: members.map(({ sent }) => ({ log: sent, from: sent.length })),
  };
  const [startedMs, usedMs, written] = [performance.now(), await processorMs(pid), await writtenBytes(pid)];
  const resident: number[] = [];
  while (resident.length < SAMPLES) resident.push(await pause(forMs / SAMPLES).then(() => residentBytes(pid)));
  const tookMs = performance.now() - startedMs;
  const perMinute = 60_000 / tookMs;
  const figures = new Map([
    ["per cent of a core", (100 * ((await processorMs(pid)) - usedMs)) / tookMs],
    ["resident MB, median", percentile(resident, 0.5) / 1e6],
    ["resident MB, last", (resident.at(-1) ?? 0) / 1e6],
    ["resident MB, most", Math.max(...resident) / 1e6],
    ["kB written per minute", (((await writtenBytes(pid)) - written) / 1e3) * perMinute],
  ]);
  for (const [direction, all] of Object.entries(logs)) {
    const requests = all.flatMap(({ log, from }) => log.slice(from));
    figures.set(`${direction} per minute, in all`, requests.length * perMinute);
    for (const [route, { length }] of Map.groupBy(requests, routeOf))
      figures.set(`${direction} \`${route}\``, length * perMinute);
  }
  return figures;
}

const routeOf = (request: string): string => request.replace(FEDERATION_PATH, "").replace(/\?.*|\/[0-9a-f]{64}/, "");
