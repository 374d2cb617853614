/** Requests for the summary cannot force a node to rebuild it. */
import { expect, test } from "vitest";
import { OwnProfile } from "./own-profile.ts";

test("a summary is built once, even if the caller has disconnected", async () => {
  const profile = { documents: 1, sample: "" };
  const made = Promise.withResolvers<{ readonly epoch: string; readonly profile: typeof profile }>();
  let reads = 0;
  const index = {
    profile: () => {
      reads += 1;
      return made.promise;
    },
  };
  const own = new OwnProfile(index, () => 0);
  const gone = new AbortController();
  const first = own.of([], gone.signal);
  gone.abort(new Error("gone"));
  await expect(first).rejects.toThrow("gone");
  made.resolve({ epoch: "1", profile });
  await new Promise((resolve) => setImmediate(resolve));
  const { text } = await own.of([], new AbortController().signal);
  expect([JSON.parse(text), reads]).toEqual([profile, 1]);
});
