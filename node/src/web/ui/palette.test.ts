/** Every accent colour gives the contrast of WCAG 2.2 AA, in both themes, with the fixed colours of `base.css`. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { randomFrom, testSeed } from "../../../../test/testkit/seeded-random.ts";
import { paletteStyle, solidShade } from "./palette.ts";

const BASE = readFileSync(new URL("./base.css", import.meta.url), "utf8");
const SURFACES = ["ground", "sheet", "tint"];
/** The link colour is also that of the focus ring. */
const PAIRS = [
  ...["text", "quiet", "link", "bad", "good"].flatMap((text) =>
    SURFACES.map((surface) => [text, surface, 4.5] as const),
  ),
  ...["accent", "control"].flatMap((shape) => SURFACES.map((surface) => [shape, surface, 3] as const)),
  ["on-accent", "accent", 4.5],
  ["link", "mark", 4.5],
] as const;

/** The variables of the first two `:root` rules: those of the light theme, and what the dark theme replaces. */
function variablesOf(css: string): readonly Record<string, string>[] {
  return [...css.matchAll(/:root ?\{([^}]*)\}/g)].slice(0, 2).map(([, rule = ""]) => {
    return Object.fromEntries(
      [...rule.matchAll(/--([\w-]+): ?(#\w+)/g)].map(([, name = "", value = ""]) => [name, value] as const),
    );
  });
}
const [BASE_LIGHT, BASE_DARK] = variablesOf(BASE);

function themesOf(color: string): Record<"light" | "dark", Record<string, string>> {
  const [light, dark] = variablesOf(paletteStyle(color));
  return { light: { ...BASE_LIGHT, ...light }, dark: { ...BASE_LIGHT, ...BASE_DARK, ...light, ...dark } };
}

function luminance(color = ""): number {
  const digits = color.length === 4 ? color.replace(/\w/g, "$&$&") : color;
  return [0.2126, 0.7152, 0.0722].reduce((sum, weight, at) => {
    const part = Number.parseInt(digits.slice(1 + 2 * at, 3 + 2 * at), 16) / 255;
    return sum + weight * (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4);
  }, 0);
}

function contrast(one: string | undefined, other: string | undefined): number {
  const ratio = (luminance(one) + 0.05) / (luminance(other) + 0.05);
  return Math.max(ratio, 1 / ratio);
}

function failuresOf(color: string): readonly string[] {
  const ofThemes = Object.entries(themesOf(color)).flatMap(([theme, colors]) =>
    PAIRS.flatMap(([front, back, least]) =>
      contrast(colors[front], colors[back]) >= least ? [] : `${color}, ${theme}: ${front} on ${back}`,
    ),
  );
  return contrast("#fff", solidShade(color)) >= 4.5 ? ofThemes : [...ofThemes, `${color}: solid shade`];
}

test("extreme and random colours are readable in both themes", { tags: "system" }, () => {
  const random = randomFrom(testSeed());
  const steps = ["00", "01", "7f", "80", "fe", "ff"];
  const extremes = steps.flatMap((red) => steps.flatMap((green) => steps.map((blue) => `#${red}${green}${blue}`)));
  const others = Array.from(
    { length: 5_000 },
    () =>
      `#${Math.floor(random() * 2 ** 24)
        .toString(16)
        .padStart(6, "0")}`,
  );
  expect([...extremes, ...others].flatMap(failuresOf).slice(0, 10)).toEqual([]);
});

test("a colour with enough contrast is used as it is, and a pale one keeps its hue", () => {
  expect(themesOf("#8A1538").light).toMatchObject({ brand: "#8a1538", accent: "#8a1538", link: "#8a1538" });
  expect(themesOf("#ffff00").light).toMatchObject({
    brand: "#ffff00",
    accent: expect.stringMatching(/^#(..)\1(00)$/) as string,
  });
});
