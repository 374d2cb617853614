/** Seeded steps for a collection that the first archive owns and the others mirror, and how they are run. */
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { type SampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { harm, type Member } from "./member.ts";

export const OWNER = 0;
export const keptName = (at: number): string => (at === OWNER ? "kept" : `kept-at-${at}`);

/** Its files have their own numbers, and share nothing with those of the other collections. */
export type MirrorStep =
  | { readonly kind: "kept-upload" | "kept-withdraw"; readonly file: number }
  | { readonly kind: "kept-delete" | "kept-flip"; readonly at: number; readonly file: number }
  | { readonly kind: "kept-mirror" | "kept-verify"; readonly at: number };

export const isMirrorStep = (step: { readonly kind: string }): step is MirrorStep => step.kind.startsWith("kept-");

function keptFile(file: number): SampleFile {
  const uri = `https://kept.example.net/${file}`;
  const bytes = gzipEach([warcRecord({ uri, block: httpResponse({ body: `<html><p>preserved ${file}</p></html>` }) })]);
  return { bytes, sha256: sha256Of(bytes), urls: [uri], word: "preserved" };
}

/**
 * Inserts the steps at random positions, keeping their order. The last archive adds its mirror after its first snapshot,
 * so that a rollback can lose it. Pure.
 */
export function withMirrorSteps<S>(
  rounds: readonly (readonly S[])[],
  random: () => number,
  archives: number,
): readonly (readonly (S | MirrorStep)[])[] {
  const below = (count: number): number => Math.floor(random() * count);
  const [first = [], ...later] = rounds;
  let files = 0;
  const upload = (): MirrorStep => ({ kind: "kept-upload", file: files++ });
  const mirrors = Array.from(
    { length: archives - 2 },
    (_none, at): MirrorStep => ({ kind: "kept-mirror", at: at + 1 }),
  );
  const start = [upload(), upload(), upload(), ...mirrors, ...first];
  const mix = (round: readonly S[]) => {
    const [at, file] = [below(archives), below(files)];
    const added: readonly MirrorStep[] = [
      { kind: "kept-mirror", at: archives - 1 },
      { kind: "kept-flip", at, file },
      { kind: "kept-verify", at },
      upload(),
      { kind: "kept-delete", at: below(archives), file: below(files) },
      { kind: "kept-withdraw", file: below(files) },
    ];
    return insertedAtRandom(round, added, random);
  };
  return [start, ...later.map(mix)];
}

/** Both keep their order. */
export function insertedAtRandom<S, A>(
  round: readonly S[],
  added: readonly A[],
  random: () => number,
): readonly (S | A)[] {
  const positions = added.map(() => Math.floor(random() * round.length)).toSorted((a, b) => a - b);
  return round.flatMap((step, index) => [...added.filter((_step, one) => positions[one] === index), step]);
}

/** @param files - those that were uploaded so far; an upload adds to it */
export async function runMirrorStep(step: MirrorStep, members: readonly Member[], files: SampleFile[]): Promise<void> {
  const owner = members[OWNER] as Member;
  const member = members["at" in step ? step.at : OWNER] as Member;
  if ("file" in step) files[step.file] ??= keptFile(step.file);
  const file = files["file" in step ? step.file : 0] as SampleFile;
  const request = async (path: string, options: Parameters<Member["call"]>[2], allowed: readonly number[]) => {
    const { status, body } = await owner.call("staff", `/api/v1/collections/${keptName(OWNER)}/${path}`, options);
    if (!allowed.includes(status)) throw new Error(`${step.kind} returned ${status}: ${String(body)}`);
  };
  switch (step.kind) {
    case "kept-upload":
      return request(
        "warcs",
        { method: "POST", body: file.bytes, headers: { "content-type": "application/warc" } },
        [201],
      );
    case "kept-withdraw":
      // A rollback may have lost the file.
      return request(`warcs/${file.sha256}?erase=true`, { method: "DELETE" }, [202, 204, 404]);
    case "kept-delete":
      return harm(member.pathOf(file), { kind: "delete" });
    case "kept-flip":
      return harm(member.pathOf(file), { kind: "flip", position: 0.5 });
    case "kept-mirror":
      return addMirror(member, { name: keptName(step.at), peer: owner.nodeId, collection: keptName(OWNER) });
    case "kept-verify":
      return member.verify(keptName(step.at));
  }
}

/** An archive that blocks the owner, or is blocked by it, may refuse. */
async function addMirror(member: Member, mirror: { name: string; peer: string; collection: string }): Promise<void> {
  await member.start();
  await sendNodeCommand(member.dataDir, "mirror-add", mirror).catch(() => undefined);
}
