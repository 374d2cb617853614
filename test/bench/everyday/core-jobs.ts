/** The jobs that are most likely to read a whole host or catalog. The test `everyday` measures them too. */
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import {
  addFixedContent,
  COPY_OF_WITHDRAWN,
  collection,
  smallFile,
  TO_ERASE,
  TO_WITHDRAW,
  TODAY_MS,
  WORD,
} from "./fixed-content.ts";
import type { Job } from "./job.ts";
import { untilQuiet } from "./meter.ts";
import { DOMAIN, fileOf, LARGEST_HOST, page, smallHost } from "./stock.ts";
import type { Subject } from "./subject.ts";

const reason = "Privacy";
const ERASED_MS = 600_000;
const LONG_PAUSE_ROUNDS = 25;

const homePages = (count: number): Buffer => {
  const hosts = [LARGEST_HOST, `news.${DOMAIN}`, ...Array.from({ length: count - 2 }, (_none, at) => smallHost(at))];
  return fileOf(hosts.map((host) => page(`https://${host}/`, TODAY_MS, host, `Today at ${host}.`)));
};

function cdxJobs(name: string, query: string): readonly Job[] {
  const path = `/cdx/search/cdx?${query}&pageSize=1`;
  const pagesOf = async (subject: Subject) => Number(await subject.get(`${path}&showNumPages=true`));
  const middles = new WeakMap<Subject, number>();
  return [
    { name: `CDX: number of pages of ${name}`, run: pagesOf },
    { name: `CDX: first page of ${name}`, run: (subject) => subject.get(`${path}&page=0`) },
    {
      name: `CDX: late page of ${name}`,
      // The last page is not full.
      prepare: async (subject) => middles.set(subject, Math.max(0, (await pagesOf(subject)) - 2)),
      run: (subject) => subject.get(`${path}&page=${middles.get(subject)}`),
    },
  ];
}

async function findSameContent(subject: Subject): Promise<void> {
  const { related } = await subject.call("withdrawn-page-related", { collection, address: TO_WITHDRAW });
  if (!related.some(({ address }) => address === COPY_OF_WITHDRAWN)) throw new Error("the list is incomplete");
}

async function erase(subject: Subject): Promise<void> {
  const { id } = await subject.call("erase-page", { collection, address: TO_ERASE, reason });
  const isComplete = async () => {
    await subject.settle();
    return (await subject.call("erasure-show", { collection, id })).state === "complete";
  };
  await waitUntil("the erasure", isComplete, { deadlineMs: ERASED_MS });
}

/** A large text index is loaded during the start and a small one by the first search, so only both together are the same job. */
async function startAndSearch(subject: Subject): Promise<void> {
  await subject.start();
  await subject.get(`/search?q=${WORD}`);
}

export const FIRST_JOB: Job = {
  name: "the first start, with the first fixity pass",
  exempt: "builds what the stock's version lacks",
  run: async (subject) => {
    await subject.start();
    await subject.sitesListed();
    await subject.settle();
    await addFixedContent(subject);
    // The fixity pass begins ten minutes after a start. Its pauses for the pace are too short to be skipped.
    await subject.skipRounds(7);
    await untilQuiet(subject.node.pid, 1_000);
    // On a busy machine, the first search for hollow revisits pauses for many rounds, and would continue in a later job.
    await subject.settle(LONG_PAUSE_ROUNDS);
  },
};

/** @param homes - how many known hosts get a new home page */
export const coreJobs = (homes: number): readonly Job[] => [
  {
    name: "a file with one page of a new site",
    // Threads end when they are idle, and read their code again. Only a large archive takes that long for the jobs before.
    prepare: (subject) => subject.add(smallFile("chapel")),
    run: (subject) => subject.add(smallFile("parish")),
    isChange: true,
  },
  { name: `a file with ${homes} home pages`, run: (subject) => subject.add(homePages(homes)), isChange: true },
  ...cdxJobs("a large host", `url=${LARGEST_HOST}/*`),
  ...cdxJobs("a large domain", `url=*.${DOMAIN}`),
  { name: "takedown: the same content", covers: "withdrawn-page-related", run: findSameContent },
  {
    name: "takedown of a page",
    covers: "withdraw-page",
    run: async (subject) => {
      await subject.call("withdraw-page", { collection, address: TO_WITHDRAW, reason });
      await subject.sitesListed();
    },
    isChange: true,
  },
  {
    name: "withdrawal of the file with home pages",
    covers: "withdraw",
    run: async (subject) => {
      await subject.call("withdraw", { collection, hash: sha256Of(homePages(homes)), reason, trash: true });
      await subject.sitesListed();
    },
    isChange: true,
  },
  {
    name: "the files that only custodians may copy",
    covers: "collection-holders",
    run: (subject) => subject.call("collection-holders", { name: collection }),
  },
  ...cdxJobs("a large domain, after takedowns", `url=*.${DOMAIN}`),
  { name: "start and a first search", run: startAndSearch, isChange: true },
  {
    name: "erasure: the preview",
    covers: "erase-page.preview",
    run: (subject) => subject.preview("erase-page", { collection, address: TO_ERASE, reason }),
  },
  { name: "erasure of a page", covers: "erase-page", run: erase, isChange: true },
  { name: "start and a first search, after an erasure", run: startAndSearch, isChange: true },
];
