/**
 * Derives the colours of both themes from any accent colour. They keep its hue, and their lightness is moved until they
 * have the contrast that WCAG 2.2 AA requires against the fixed colours of `base.css`. Pure.
 */

/** Red, green and blue from 0 to 255. */
type Rgb = readonly [number, number, number];

interface Hsl {
  readonly hue: number;
  readonly saturation: number;
  readonly lightness: number;
}

const WHITE: Rgb = [255, 255, 255];
const BLACK: Rgb = [0, 0, 0];
const STEP = 0.005;
/** Of the tint: the fixed text colours are readable on it. */
const TINT_LUMINANCE = { light: 0.86, dark: 0.03 } as const;
/** Limits of relative luminance. Links are also readable on the background of marked words. */
const LIGHT = { accent: 0.16, link: 0.11 } as const;
const DARK = { accent: 0.3, link: 0.5 } as const;

/** @param color - `#rrggbb` */
export function paletteStyle(color: string): string {
  const base = hslOf(rgbOf(color));
  const light = {
    brand: rgbOf(color),
    accent: darkened(base, LIGHT.accent),
    "on-accent": WHITE,
    link: darkened(base, LIGHT.link),
    tint: lightened({ ...base, saturation: Math.min(base.saturation, 0.45), lightness: 0.5 }, TINT_LUMINANCE.light),
  };
  // Saturated colours glare on a dark background.
  const calm = { ...base, saturation: Math.min(base.saturation, 0.7) };
  const dark = {
    accent: lightened(calm, DARK.accent),
    "on-accent": BLACK,
    link: lightened(calm, DARK.link),
    tint: darkened({ ...base, saturation: Math.min(base.saturation, 0.3), lightness: 0.5 }, TINT_LUMINANCE.dark),
  };
  return `${rule(light)}@media (prefers-color-scheme: dark){${rule(dark)}}`;
}

/** A shade of the colour on which white is readable. */
export function solidShade(color: string): string {
  return hexOf(darkened(hslOf(rgbOf(color)), LIGHT.accent));
}

function rule(colors: Readonly<Record<string, Rgb>>): string {
  const declarations = Object.entries(colors).map(([name, rgb]) => `--${name}:${hexOf(rgb)}`);
  return `:root{${declarations.join(";")}}`;
}

function darkened(color: Hsl, mostLuminance: number): Rgb {
  for (let { lightness } = color; lightness > 0; lightness -= STEP) {
    const rgb = rgbOfHsl({ ...color, lightness });
    if (luminanceOf(rgb) <= mostLuminance) return rgb;
  }
  return BLACK;
}

function lightened(color: Hsl, leastLuminance: number): Rgb {
  for (let { lightness } = color; lightness < 1; lightness += STEP) {
    const rgb = rgbOfHsl({ ...color, lightness });
    if (luminanceOf(rgb) >= leastLuminance) return rgb;
  }
  return WHITE;
}

/** @see https://www.w3.org/TR/WCAG22/#dfn-relative-luminance */
function luminanceOf([red, green, blue]: Rgb): number {
  const linear = (part: number) => (part <= 10 ? part / 255 / 12.92 : ((part / 255 + 0.055) / 1.055) ** 2.4);
  return 0.2126 * linear(red) + 0.7152 * linear(green) + 0.0722 * linear(blue);
}

function rgbOf(color: string): Rgb {
  const value = Number.parseInt(color.slice(1), 16);
  return [value >> 16, (value >> 8) & 0xff, value & 0xff];
}

function hexOf(rgb: Rgb): string {
  return `#${rgb.map((part) => part.toString(16).padStart(2, "0")).join("")}`;
}

function hslOf(rgb: Rgb): Hsl {
  const [red, green, blue] = rgb;
  const [most, least] = [Math.max(...rgb), Math.min(...rgb)];
  const [chroma, lightness] = [most - least, (most + least) / 510];
  if (chroma === 0) return { hue: 0, saturation: 0, lightness };
  const sectors = [(green - blue) / chroma + 6, (blue - red) / chroma + 2, (red - green) / chroma + 4];
  const hue = 60 * (sectors[rgb.indexOf(most)] ?? 0);
  return { hue, saturation: chroma / (255 - Math.abs(most + least - 255)), lightness };
}

/** @see https://www.w3.org/TR/css-color-4/#hsl-to-rgb */
function rgbOfHsl({ hue, saturation, lightness }: Hsl): Rgb {
  const amplitude = saturation * Math.min(lightness, 1 - lightness);
  const part = (offset: number) => {
    const position = (offset + hue / 30) % 12;
    return Math.round(255 * (lightness - amplitude * Math.max(-1, Math.min(position - 3, 9 - position, 1))));
  };
  return [part(0), part(8), part(4)];
}
