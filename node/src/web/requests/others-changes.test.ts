import { expect, test } from "vitest";
import { fingerprintsOf } from "../ui/opened-form.ts";
import { keepOthersChanges } from "./others-changes.ts";

const OPENED = { title: "Choir", note: "one\ntwo", next: undefined, browser: true, limit: 5 };
const SENT = { title: "Choir", note: "one\r\ntwo", next: "", browser: "on", limit: "5", do: "save" };

function saved(typed: object, others: object) {
  const body = { ...SENT, ...typed, opened: fingerprintsOf(OPENED) };
  keepOthersChanges(body, { ...OPENED, ...others });
  const { opened: _opened, ...fields } = body;
  return fields;
}

test("fields that the user has left alone get what others have saved", () => {
  const others = { next: "b.example", note: undefined, browser: false, suspend: "true" };
  const { browser: _browser, ...unticked } = SENT;
  expect(saved({ title: "Band" }, others)).toEqual({
    ...unticked,
    ...{ title: "Band", next: "b.example", note: "", suspend: "true" },
  });
});

test("the same change by both is no conflict, and different ones are", () => {
  expect(saved({ limit: "7" }, { limit: 7 })).toMatchObject({ limit: "7" });
  expect(() => saved({ limit: "7" }, { limit: 8 })).toThrow('limit is now "8"');
  expect(() => saved({ title: "" }, { title: "Band" })).toThrow('title is now "Band"');
});

test("a form that is shown again does not take the changes of others for its user's", () => {
  const body = { ...SENT, opened: fingerprintsOf(OPENED) };
  keepOthersChanges(body, { ...OPENED, title: "Band" });
  keepOthersChanges(body, { ...OPENED, title: "Orchestra" });
  expect(body.title).toBe("Orchestra");
});
