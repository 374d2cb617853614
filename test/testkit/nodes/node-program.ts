/** Loads the node's code into the test's process, once for all files that the process runs. */
import { createRequire } from "node:module";

type NodeProgram = typeof import("../../../node/src/in-process.ts");

/** The bundle, in the projects that build it: threads start much more slowly from the sources. */
export async function nodeProgram(): Promise<NodeProgram> {
  if (process.env["ARCHIVE_TEST_BUNDLE"] !== "1") return import("../../../node/src/in-process.ts");
  const bundle = `${import.meta.dirname}/../../../node/dist/in-process.js`;
  return createRequire(import.meta.url)(bundle) as NodeProgram;
}
