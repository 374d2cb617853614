/**
 * Runs the sample archives. Its arguments are their folder and, optionally, their first port. `start.mjs` starts it, and stops it
 * with its process group.
 */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { messageOf } from "../../node/src/contract/coded-error.ts";
import { areChildrenEnding, endChildren } from "../../tools/scripts/children.mjs";
import { type Archive, startArchive } from "./archive-process.ts";
import { GROUP, LIBRARY, MUSEUM, QUERY, UNIVERSITY } from "./archives.ts";
import { poll } from "./poll.ts";
import { repeatableStep as step } from "./repeatable-step.ts";
import {
  collectionsIn,
  exportKey,
  fill,
  findsAllCollections,
  formGroup,
  keepCopies,
  search,
  updateAddress,
} from "./set-up.ts";

type Archives = readonly [library: Archive, university: Archive, museum: Archive];

const [, , folder = "", port] = process.argv;
const FIRST_PORT = port === undefined ? undefined : Number(port);
/** From then on the archives are the user's: what was deleted, blocked or renamed stays so. */
const SET_UP = join(folder, "set-up");
const ANSWERS = { deadlineMs: 60_000, everyMs: 500 };
const ACCOUNTED_FOR = new Set(["ok", "covered", "not_needed"]);

async function setUp(archives: Archives): Promise<void> {
  const [library, ...others] = archives;
  await step(
    "fill them with sample sites",
    async () => `${(await Promise.all(archives.map(fill))).reduce((a, b) => a + b)} sites`,
  );
  await step(`form the group "${GROUP}" by invitation`, async () => {
    await formGroup(library, others);
    await Promise.all(archives.map(findsAllCollections));
  });
  await step("let the group keep copies of their collections", async () => {
    await Promise.all(archives.map((owner) => keepCopies(owner, archives)));
  });
  await step("export their identity keys", async () => void (await Promise.all(archives.map(exportKey))));
  writeFileSync(SET_UP, "");
}

/** Reports an incomplete answer instead of failing, because the user may have disconnected an archive. */
async function searchAt(archive: Archive): Promise<string> {
  const attempt = async () => {
    const result = await search(archive);
    return { ...result, missing: result.peers.filter(({ status }) => !ACCOUNTED_FOR.has(status)).length };
  };
  const complete = () => attempt().then((result) => result.missing === 0 && result);
  const { total, hits, missing } = await poll("its peers", complete, ANSWERS).catch(attempt);
  if (missing > 0)
    process.stdout.write(`${archive.title} got no answer from ${missing} of its peers: see ${archive.webUrl}/state\n`);
  return `${total} pages in ${collectionsIn(hits).size} collections`;
}

function directions(archives: Archives): string {
  const [{ webUrl, collection, nodeId }, , museum] = archives;
  const entries = archives.map(
    (one) => `  ${one.title.padEnd(18)}${one.webUrl}/\n    log in          ${one.loginLink}\n`,
  );
  return `
${entries.join("")}
  Browse            ${webUrl}/${collection}/
  Search            ${webUrl}/search?q=${QUERY}
  A copy            ${museum.webUrl}/${collection}-${nodeId.slice(0, 8)}/
  The group         ${webUrl}/_group?name=${GROUP}   (log in first)

A login link works once, within 10 minutes. Later, log in with the file access-token
in the archive's folder below ${folder}.
The archives are running. Ctrl-C stops them.
`;
}

async function prepare(archives: Archives): Promise<void> {
  await Promise.all(archives.map((archive) => updateAddress(archive, archives[0])));
  if (!existsSync(SET_UP)) await setUp(archives);
  await step(`search for "${QUERY}"`, async () => (await Promise.all(archives.map(searchAt)))[0]);
  process.stdout.write(directions(archives));
}

async function run(): Promise<never> {
  const started = Promise.all([
    startArchive(LIBRARY, folder, FIRST_PORT),
    startArchive(UNIVERSITY, folder, FIRST_PORT),
    startArchive(MUSEUM, folder, FIRST_PORT),
  ]);
  await step("start three archives", async () => void (await started));
  const archives = await started;
  const ended = Promise.race(archives.map((archive) => archive.ended));
  throw await Promise.race([ended, prepare(archives).then(() => ended)]);
}

// This process must outlive the archives, which would otherwise be killed while they shut down.
process.on("SIGTERM", () => void endChildren());
await run().catch((error: unknown) => {
  if (!areChildrenEnding()) process.stderr.write(`\n${messageOf(error)}\n`);
});
await endChildren();
process.exit(1);
