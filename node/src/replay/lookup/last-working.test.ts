import { expect, test } from "vitest";
import type { ViewReader } from "../../archive/reader.ts";
import { ReplayError } from "../errors.ts";
import { lastWorking } from "./last-working.ts";

const url = "https://club.example/";

test("a capture whose holder is absent is passed over", async () => {
  const [absent, present] = ["20190101000000", "20180101000000"];
  async function* lines() {
    for (const timestamp of [absent, present]) yield JSON.stringify({ url, timestamp, status: "200" });
  }
  const view = {
    cdx: async () => ({ lines: lines() }),
    nearest: async (timestamp: string) => {
      if (timestamp === absent) throw new ReplayError("HELD_ELSEWHERE", { collection: "mirror", timestamp });
      return { url, timestamp, status: 200, [Symbol.asyncDispose]: async () => {} };
    },
  } as unknown as ViewReader;
  const gone = { url, timestamp: "20200101000000", status: 404 };
  expect(await lastWorking(view, gone, new AbortController().signal)).toEqual({ url, timestamp: present, status: 200 });
});
