/** Archives of which B copies from A, and C knows only B. */
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import type { Level } from "./cases.ts";
import { type Capture, contentOf } from "./content.ts";
import { sessionOf } from "./judge.ts";
import { savePolicy } from "./steps.ts";

export const { collection, pages, files } = contentOf(0);

export async function pair(one: MirrorArchive, other: MirrorArchive): Promise<void> {
  await one.place.addPeer(other.place);
  await other.place.addPeer(one.place);
}

export async function declare({ place }: MirrorArchive, access: Level): Promise<void> {
  await place.ask("collection-save", { name: collection, access, embargoSeconds: 0, exclude: [] });
}

/** Runs a policy, which does not run again by itself. */
export async function copy(holder: MirrorArchive, from: readonly MirrorArchive[], more = {}): Promise<void> {
  await world.pass("3s");
  await savePolicy(holder, "copies", { peers: from.map(({ id }) => id), ...more });
  await world.pass("15s");
}

export async function chain(cleanUp: AsyncDisposableStack, level: Level, args: readonly string[] = []) {
  const { A, B, C } = await MirrorArchive.startApart(cleanUp, ["A", "B", "C"], args);
  await pair(A, B);
  await pair(B, C);
  for (const archive of [A, B, C]) await declare(archive, level);
  await A.upload(collection, files.target, files.other);
  await copy(B, [A]);
  return { A, B, C };
}

/** Which of the pages the archive shows to its staff. */
export function shown(archive: MirrorArchive, ...wanted: readonly Capture[]): Promise<boolean[]> {
  return Array.fromAsync(wanted, ({ url }) => archive.shows(collection, url));
}

export async function isPublic({ node }: MirrorArchive, { timestamp, url }: Capture): Promise<boolean> {
  await using client = nodeClient(node.url, { ca: node.caPem });
  return (await client.call(`/${collection}/${timestamp}id_/${url}`, {})).status === 200;
}

export async function mayRead(peer: MirrorArchive, at: MirrorArchive, { timestamp, url }: Capture): Promise<boolean> {
  using session = await sessionOf(peer, at);
  return (await session.send(`/captures/${collection}/${timestamp}id_/${url}`)).status === 200;
}

export async function problemsOf({ place }: MirrorArchive): Promise<readonly string[]> {
  return (await place.ask("status", {})).problems.map(({ code }) => code);
}
