import { expect, expectTypeOf, test } from "vitest";
import { CodedError, errorKind } from "./coded-error.ts";
import type { CodedErrorOf } from "./index.ts";

const FoodError = errorKind("FoodError", {
  BURNT: ({ minutes }: { minutes: number }) => `${minutes} minutes too long`,
  RAW: ({ dish }: { dish: string }) => `cook the ${dish}`,
});
type FoodError = typeof FoodError.prototype;

/** Compiles only if the code decides the type of the details. */
function minutesOf(error: FoodError): number {
  return error.code === "BURNT" ? error.details.minutes : error.details.dish.length;
}

test("an error has its class name, code, details, cause, and a message built from them", () => {
  const cause = new Error("timer");
  const error: unknown = new FoodError("BURNT", { minutes: 5 }, { cause });
  expect(error).toMatchObject({ name: "FoodError", code: "BURNT", details: { minutes: 5 }, cause });
  expect(error instanceof FoodError && minutesOf(error)).toBe(5);
  expect(String(error)).toBe("FoodError: 5 minutes too long");
  expect((error as Error).constructor.name).toBe("FoodError");
});

test("error classes are distinct, and all extend CodedError", () => {
  const Other = errorKind("Other", { BURNT: () => "", RAW: ({ dish }: { dish: string }) => dish });
  const error: unknown = new Other("RAW", { dish: "egg" });
  expect([error instanceof FoodError, error instanceof Other, error instanceof CodedError]).toEqual([
    false,
    true,
    true,
  ]);
});

test("the package exports the type of such errors", () => {
  expectTypeOf(new FoodError("RAW", { dish: "rice" })).toExtend<CodedErrorOf<{ RAW: { dish: string } }>>();
});
