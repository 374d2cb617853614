/** A node in the test's process with a hand-written configuration file, which the test changes. */

import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { getFrom } from "../clients/get-from-node.ts";
import { type LoggedIn, logIn } from "../clients/logged-in.ts";
import { NodeArchive } from "../clients/uploads.ts";
import { tempDir } from "../temp-dir.ts";
import { startTestNode } from "./node-in-process.ts";
import type { TestNode, TestNodeOptions } from "./test-node.ts";

/** The bytes of the file, or a value to write as JSON. */
type Content = Uint8Array | Readonly<Record<string, unknown>>;

export interface ReconfiguredNode extends TestNode {
  readonly archive: NodeArchive;
  readonly person: LoggedIn;
  readonly configure: (content: Content) => Promise<void>;
  /** Whether a reader without a token finds a capture. */
  readonly shows: (collection: string, url: string) => Promise<boolean>;
  /** As an administrator sees it. */
  readonly statusPage: () => Promise<string>;
}

export async function startWithConfig(content: Content, options: TestNodeOptions = {}): Promise<ReconfiguredNode> {
  await using starting = new AsyncDisposableStack();
  const file = join(starting.use(await tempDir("config")).path, "archive.yaml");
  const configure = async (next: Content): Promise<void> => {
    await writeFile(`${file}.new`, next instanceof Uint8Array ? next : JSON.stringify(next));
    await rename(`${file}.new`, file);
  };
  await configure(content);
  const node = starting.use(await startTestNode({ ...options, args: ["--config", file, ...(options.args ?? [])] }));
  const archive = starting.use(new NodeArchive(node));
  // With the token, because the link has the public URL, where nothing may be listening.
  const person = await logIn({ ...node, loginLink: undefined });
  const started = starting.move();
  return {
    ...node,
    archive,
    person,
    configure,
    shows: async (collection, url) => {
      const { status, body } = await getFrom(node, `/${collection}/cdx?url=${encodeURIComponent(url)}`);
      return status === 200 && body !== "";
    },
    statusPage: async () => (await person.get("/state")).text,
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}
