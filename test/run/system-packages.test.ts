import { expect, test } from "vitest";
import { browsersToInstall } from "./system-packages.mjs";

const DEBIAN = 'NAME="Debian GNU/Linux"\nID=debian\n';
const UBUNTU = 'NAME="Ubuntu"\nID=ubuntu\nID_LIKE=debian\n';

test.each<[string, string, string[], string[]]>([
  ["Debian gets both browsers", DEBIAN, [], ["chromium", "firefox-esr"]],
  ["an installed browser is kept", DEBIAN, ["chromium"], ["firefox-esr"]],
  ["Ubuntu gets no snap", UBUNTU, [], []],
])("%s", (_name, osRelease, installed, expected) => {
  expect(browsersToInstall(osRelease, (program) => installed.includes(program))).toEqual(expected);
});
