/** What a jump to the last tenth of a film reads, beside pywb. */
import { gzipSync } from "node:zlib";
import { startPywb } from "../../interop/pywb-server.ts";
import { processorMs, readBytes } from "../processes.ts";
import { table } from "../table.ts";
import { FILM_MIB, filmNode, filmOf, MIB, pathOf, recordOf } from "./film-node.ts";

const film = () => filmOf(FILM_MIB);

/** @returns the megabytes that were read, and the processor time */
async function jump(url: string, pid: number, share: number): Promise<readonly number[]> {
  const start = Math.floor(share * FILM_MIB) * MIB;
  const before = [await readBytes(pid), await processorMs(pid)] as const;
  const response = await fetch(url + pathOf("film"), { headers: { range: `bytes=${start}-${start + MIB - 1}` } });
  if (!filmOf(1).equals(await response.bytes())) throw new Error(`${url} has sent other bytes`);
  return [Math.round(((await readBytes(pid)) - before[0]) / 1e5) / 10, (await processorMs(pid)) - before[1]];
}

export async function jumps(): Promise<string> {
  const rows: (string | number)[][] = [];
  for (const storage of ["uncompressed", "gzip"]) {
    const record = recordOf("film", film());
    const file = storage === "gzip" ? gzipSync(record, { level: 1 }) : record;
    await using node = await filmNode(file);
    await using pywb = await startPywb({ default: file });
    for (const [name, url, pid] of [
      ["node", node.webUrl ?? "", node.pid],
      ["pywb", pywb.url, pywb.pid],
    ] as const)
      rows.push([`${name}, ${storage}`, ...(await jump(url, pid, 0.99)), ...(await jump(url, pid, 0.915))]);
  }
  return table([`1 MiB of ${FILM_MIB}`, "first jump: MB read", "CPU ms", "second jump: MB read", "CPU ms"], rows);
}
