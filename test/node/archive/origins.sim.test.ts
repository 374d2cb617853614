/** The origin of a file is in the journal, so it survives a rebuild. Only administrators see the names of people. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { grantsOf } from "../../../node/src/archive/caller.ts";
import type { FileOrigin } from "../../../node/src/model/files/file-origin.ts";
import type { Logins } from "../../../node/src/web/login/logins.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import {
  CALLERS,
  configOf,
  localWebApp,
  openFolder,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const DEADLINE_MS = 120_000;
const FILES = "/api/v1/collections/default/warcs";
const COPIED: FileOrigin = { kind: "peer", peer: "ab".repeat(32), via: "policy" };
const file = (name: string) => sampleFile({ name, pages: 1 });
const originsIn = (json: unknown) => (json as { blobs: { origin: FileOrigin }[] }).blobs.map(({ origin }) => origin);

test(
  "files keep their first origin",
  async () => {
    await using dir = await tempDir("origins");
    const config = configOf(dir.path, [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }]);
    const recorded = [{ kind: "upload", author: "token (<Ann>)" }, COPIED, { kind: "unknown" }];
    {
      const archive = await startedArchive(config);
      await using _stopped = { [Symbol.asyncDispose]: () => archive.stop(AbortSignal.timeout(DEADLINE_MS)) };
      let tokens: Logins["tokens"] | undefined;
      const app = await localWebApp(archive, config, undefined, ({ logins }) => {
        tokens = logins.tokens;
        return {};
      });
      const token = await tokens?.create({
        name: "<Ann>",
        grants: grantsOf("contributor", undefined),
        days: 1,
        author: "",
      });
      const ann = { authorization: `Bearer ${token}` };
      await storeFile(archive, "default", file("old").bytes);
      const { bytes, sha256: hash } = file("copied");
      const request = { collection: "default", onlySound: false, origin: COPIED };
      await archive.services.intake.ingestSmallFiles([{ hash, bytes, filename: undefined }], request);
      // Only members of the archive may state an origin.
      const headers = { ...ann, "content-type": "application/warc", "archive-file-origin": '{"kind":"crawl"}' };
      const url = `${await app.listen({ host: "127.0.0.1", port: 0 })}${FILES}`;
      await using _closed = { [Symbol.asyncDispose]: async () => app.close() };
      for (const body of [file("uploaded").bytes, bytes]) {
        await (await fetch(url, { method: "POST", headers, body: new Uint8Array(body) })).arrayBuffer();
      }

      expect(originsIn((await app.inject({ url: FILES, headers: CALLERS.token })).json())).toEqual(recorded);
      expect(originsIn((await app.inject({ url: FILES, headers: ann })).json())[0]).toEqual({ kind: "upload" });
      expect((await app.inject({ url: "/_files?collection=default", headers: CALLERS.token })).body).toMatch(
        /Uploaded by token \(&(lt|#60);Ann.*Copied from abab.*Origin unknown/s,
      );
      expect((await app.inject("/_files?collection=default")).body).not.toContain("Ann");
    }
    // Released nodes find the time of a line at its end.
    expect(await readFile(join(dir.path, "journal.ndjson"), "utf8")).toMatch(/"via":"policy"},"receivedAt":"[^"]+"}\n/);
    expect(await runCommandInProcess("rebuild", "--data", dir.path)).toMatchObject({ exitCode: 0 });
    await using rebuilt = await openFolder(dir.path);
    expect(originsIn((await rebuilt.get(FILES)).json)).toEqual(recorded);
  },
  DEADLINE_MS,
);
