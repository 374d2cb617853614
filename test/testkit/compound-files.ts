/** Builds compound files, the containers of office files from before 2007. */
import CFB from "cfb";
import { officeSample } from "./office-samples.ts";

/** @param streams - by path */
export function compoundFile(streams: Readonly<Record<string, Buffer>>): Buffer {
  const container = CFB.utils.cfb_new();
  for (const [path, bytes] of Object.entries(streams)) CFB.utils.cfb_add(container, path, bytes);
  return CFB.write(container, { type: "buffer" }) as Buffer;
}

/** Some streams of a sample document, by name. */
export function sampleStreams(sample: string, ...names: readonly string[]): Readonly<Record<string, Buffer>> {
  const container = CFB.parse(officeSample(sample));
  return Object.fromEntries(names.map((name) => [name, Buffer.from(CFB.find(container, `/${name}`)?.content ?? [])]));
}
