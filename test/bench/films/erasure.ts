/** How often the erasure of a page reads the large file that has it. */
import { gzipSync } from "node:zlib";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { processorMs, readBytes } from "../processes.ts";
import { untilIdle } from "../replay.ts";
import { table } from "../table.ts";
import { FILM_MIB, filmNode, filmOf, recordOf, SITE } from "./film-node.ts";

export async function erasure(): Promise<string> {
  const part = filmOf(10);
  const films = Array.from({ length: FILM_MIB / 10 }, (_, at) => recordOf(`film${at}`, part));
  const records = films.toSpliced(films.length / 2, 0, recordOf("ann", "<p>Ann", "text/html"));
  const file = Buffer.concat(records.map((record) => gzipSync(record, { level: 0 })));
  await using node = await filmNode(file);
  const command = async (...words: string[]) =>
    (await runCommandInProcess(...words, "--json", "--data", node.dataDir)).stdout;
  const before = [await readBytes(node.pid), await processorMs(node.pid)] as const;
  const { id } = JSON.parse(
    await command("erase-page", `${SITE}ann`, "--collection", "default", "--reason", "bench"),
  ) as { id: string };
  const isComplete = async () => (await command("erasure", "show", "default", id)).includes('"complete"');
  await waitUntil("the erasure", isComplete, { deadlineMs: 600_000, everyMs: 1_000 });
  await untilIdle(node.pid);
  const passes = ((await readBytes(node.pid)) - before[0]) / file.length;
  const row = [`${FILM_MIB} MiB`, Math.round(10 * passes) / 10, (await processorMs(node.pid)) - before[1]];
  return table(["erasing a page from", "times read (limit 4)", "CPU ms"], [row]);
}
