// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Category } from "../model/colouring";
import type { Row } from "../model/row";

/** How a cell is painted: its pixel as ImageData stores it, and a colour that is legible on it. */
export interface Ink {
  pixel: number;
  text: string;
}

/** How much a cell stands out. */
export enum Emphasis {
  Dimmed,
  Normal,
  Selected,
}

const channels = (colour: string) =>
  colour
    .match(/[\d.]+/g)!
    .slice(0, 3)
    .map(Number);
const pack = (rgb: number[]) => new Uint32Array(new Uint8ClampedArray([...rgb, 255]).buffer)[0];
const mix = (a: number[], b: number[], share: number) => a.map((channel, n) => channel + (b[n] - channel) * share);

/** Converts "rgb(...)" to a pixel. */
export const pixelOf = (colour: string) => pack(channels(colour));

function ink([red, green, blue]: number[], opacity: number): Ink {
  const light = 0.3 * red + 0.59 * green + 0.11 * blue > 125;
  return { pixel: pack([red, green, blue]), text: `rgb(${light ? "0 0 0" : "255 255 255"} / ${opacity})` };
}

/** Returns the inks by category and Emphasis. Tint is the share of the accent colour in a selected cell. */
export function inksOf(categories: Category[], palette: (token: string) => string, tint: number): Ink[][] {
  return categories.map(({ token }) => {
    const colour = channels(palette(token));
    return [
      ink(mix(colour, channels(palette("--bg")), 0.85), 0.2),
      ink(colour, 0.8),
      ink(mix(colour, channels(palette("--accent")), tint), 1),
    ];
  });
}

/** Returns the Emphasis of each row by its index. */
export function emphasize(total: number, matching: Row[], selected: Row[]): Uint8Array {
  const emphasis = new Uint8Array(total);
  if (matching.length === total) emphasis.fill(Emphasis.Normal);
  else for (const row of matching) emphasis[row.index] = Emphasis.Normal;
  for (const row of selected) emphasis[row.index] = Emphasis.Selected;
  return emphasis;
}
