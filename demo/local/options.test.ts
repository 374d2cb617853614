import { expect, test } from "vitest";
import { optionsOf } from "./options.mjs";

test.each([
  [[], {}],
  [["--data", "my archives"], { data: "my archives" }],
  [["--port=9000", "--data=here"], { data: "here", port: 9000 }],
  [["--port", "65529"], { port: 65_529 }],
])("accepts %j", (args, options) => {
  expect(optionsOf(args)).toEqual(options);
});

test.each(["", "80", "65530", "9e3", "9000.5", "web"])("refuses the port %j", (port) => {
  expect(() => optionsOf(["--port", port])).toThrow("--port must be a number from 1024 to 65529");
});

// npm passes on only the number of `npm start --port 9000`.
test.each(["9000", "--port", "--data=", "--ports=9000"])("answers %s with the usage", (argument) => {
  expect(() => optionsOf([argument])).toThrow("usage: npm start");
});
