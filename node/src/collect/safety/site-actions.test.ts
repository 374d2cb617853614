import { expect, test } from "vitest";
import { isActionLabel, isActionUrl } from "./site-actions.ts";

test.for([
  "/logout",
  "/user/sign_out",
  "/index.php?title=Special:UserLogout",
  "/index.php?route=account/logout",
  "/posts/7/delete.json",
  "/api/removeItem?id=7",
  "/posts/7/like",
  "/shop?add-to-cart=7",
  "/wiki?action=save",
  "/item?_wpnonce=5f3a",
  "/eintrag/l%C3%B6schen",
  "/%zz/abmelden",
  "/#/logout",
  "/projects/7/watch",
  "/del.php?id=7",
  "/mark-all-as-read",
])("%s changes a site", (url) => {
  expect(isActionUrl(url)).toBe(true);
});

test.for([
  "/searchindex.js",
  "/icons/delete.svg",
  "/_next/data/build/posts/7.json",
  "/api.php?action=query&format=json",
  "/search?q=delete",
  "/watch?v=aqz-KE-bpKQ",
  "/videos/watch?v=7",
  "/wiki/Costa_del_Sol",
  "/blog/how-to-remove-moss",
  "/models/deliveries",
  "/tiles/3/4/5.pbf",
])("%s only reads", (url) => {
  expect(isActionUrl(url)).toBe(false);
});

test("labels are matched by whole words", () => {
  const labels = ["Sign out", "Add to basket", "Löschen", "删除评论", "Save", "Address", "Blog outline", "Reviews"];
  expect(labels.filter(isActionLabel)).toEqual(labels.slice(0, 5));
});
