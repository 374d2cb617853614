import { expect, test } from "vitest";
import { FailedRequests } from "./failed-requests.ts";

test("a request whose capture cannot be read is noted, although it got a substitute", () => {
  const failed = new FailedRequests();
  const answered = { method: "GET", headers: {}, status: 200 };
  const insteadOf = { reason: "unreadable", timestamp: "20240506070809" } as const;
  failed.observe({ ...answered, url: "https://town.example/held.json" });
  failed.observe({ ...answered, url: "https://town.example/lost.json", insteadOf });
  expect(failed.all.map(({ url }) => url)).toEqual(["https://town.example/lost.json"]);
});
