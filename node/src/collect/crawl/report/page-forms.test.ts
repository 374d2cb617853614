/** Which forms of a page are menus, and how the report names them. */
import { expect, test } from "vitest";
import { readHtml } from "../links/links.ts";
import { skippedForms } from "./page-forms.ts";

const formsOf = (html: string) => readHtml(html, "https://site.example/news/").forms;
const namesOf = (html: string, wasExplored = false) =>
  skippedForms(formsOf(html), wasExplored, (text) => text).flatMap(({ names = [] }) => names);

test.each([
  ["<form><select name=year></select></form>", true],
  ["<FORM METHOD=GET><input type=RADIO name=year></FORM>", true],
  ["<form><input type=checkbox name=tag>", true],
  ["<form method=POST><select name=year></select></form>", false],
  ["<form><input name=year></form><select name=month></select>", false],
])("%s is a menu: %s", (html, isMenu) => {
  expect(formsOf(html)).toMatchObject([{ isMenu }]);
});

test("a form is named by its method, target and visible fields, without any value", () => {
  const html = `<form method=post action="//ann:pw@site.example/send?key=k1"><input type=hidden name=csrf value=k2>
    <input name=author value=Ann><textarea name=comment></textarea><button name=go>Send</button></form>
    <form><select name=year></select></form><form><select name=year></select></form>
    <form action=list></form><form method=dialog><button>Close</button></form>`;
  expect(namesOf(html)).toEqual([
    "POST https://site.example/send (author, comment)",
    "GET (year)",
    "GET https://site.example/news/list",
  ]);
});

test("after a browser's trials, only the forms remain that had nothing to try", () => {
  const html = `<form method=post><input name=a><button>Send</button></form><form><input name=q></form>
    <form><select name=b></select></form><form method=post><select name=c></select></form><form><input name=d></form>`;
  expect(namesOf(html, true)).toEqual(["POST (c)", "GET (d)"]);
});

test("a page with countless forms has a short report", () => {
  const html = Array.from({ length: 5_000 }, (_, at) => `<form><input name=f${at}${"x".repeat(99)}></form>`).join("");
  const names = namesOf(html);
  expect([names.length, Math.max(...names.map(({ length }) => length))]).toEqual([200, 46]);
});
