import { expect, test } from "vitest";
import { redisAddress, redisTarget } from "./redis-url.ts";

test("the address is separated from user, password and database, and has a default port", () => {
  expect(redisAddress("rediss://archive:p%40ss@redis.example:6380/1\n")).toEqual({ host: "redis.example", port: 6380 });
  expect(redisAddress("rediss://[::1]")).toEqual({ host: "::1", port: 6379 });
});

test.each(["redis://redis.example:6379", "redis.example:6379", "rediss://", "rediss://:6379", ""])(
  "%j is no address",
  (url) => {
    expect(redisAddress(url)).toBeUndefined();
  },
);

test("sentinels and the nodes of a cluster are listed with commas", () => {
  expect(redisTarget("rediss+sentinel://archive:p%40ss@a,[::1]:1/main/2?sentinelPassword=s%26")).toEqual({
    mode: "sentinel",
    addresses: [
      { host: "a", port: 26_379 },
      { host: "::1", port: 1 },
    ],
    login: { username: "archive", password: "p@ss" },
    master: "main",
    db: 2,
    sentinelLogin: { username: "", password: "s&" },
  });
  expect(redisTarget("rediss+cluster://a:7000,b")).toMatchObject({
    mode: "cluster",
    addresses: [{ port: 7000 }, { host: "b", port: 6379 }],
  });
});

test.each([
  "rediss://a,b",
  "rediss+sentinel://a",
  "rediss+cluster://a/1",
  "rediss+cluster://a,",
  "rediss://a/x",
  "rediss://%@a",
])("%j is rejected", (url) => {
  expect(redisTarget(url)).toBeUndefined();
});
