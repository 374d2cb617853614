import { expect, test } from "vitest";
import { routeOf } from "./page-route.ts";

test.for([
  ["#/ferns?page=2", "#/ferns?page=2"],
  ["#!ferns", "#!ferns"],
  ["#!/ferns", "#!/ferns"],
  ["#/ferns#care", "#/ferns"],
  ["#/", ""],
  ["#!", ""],
  ["#!/", ""],
  ["#care", ""],
  ["#care#/ferns", ""],
] as const)("the route of %s is '%s'", ([fragment, route]) => {
  expect(routeOf(`https://example.org/${fragment}`)).toBe(route);
});
