// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Category } from "../model/colouring";
import type { Row } from "../model/row";

/** The pixels that cells are painted with, as ImageData stores them. The index is category * EMPHASES + Emphasis. */
export interface Inks {
  fill: Int32Array;
  /** A colour that is legible on the fill. */
  text: Int32Array;
}

/** The number of values of Emphasis. */
export const EMPHASES = 3;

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
const pack = (rgb: number[]) => new Int32Array(new Uint8ClampedArray([...rgb, 255]).buffer)[0];
const mix = (a: number[], b: number[], share: number) => a.map((channel, n) => channel + (b[n] - channel) * share);

/** Converts "rgb(...)" to a pixel. */
export const pixelOf = (colour: string) => pack(channels(colour));

function ink(fill: number[], opacity: number) {
  const contrast = 0.3 * fill[0] + 0.59 * fill[1] + 0.11 * fill[2] > 125 ? 0 : 255;
  return { fill: pack(fill), text: pack(mix(fill, [contrast, contrast, contrast], opacity)) };
}

/** Returns the inks of the categories. Tint is the share of the accent colour in a selected cell. */
export function inksOf(categories: Category[], palette: (token: string) => string, tint: number): Inks {
  const inks = categories.flatMap(({ token, shape }) => {
    const colour = channels(palette(token));
    return [
      ink(mix(colour, channels(palette("--bg")), 0.85), 0.2),
      ink(colour, shape === "on" || shape === "off" ? 0.8 : 1),
      ink(mix(colour, channels(palette("--accent")), tint), 1),
    ];
  });
  return { fill: Int32Array.from(inks, ({ fill }) => fill), text: Int32Array.from(inks, ({ text }) => text) };
}

/** Returns the Emphasis of each row by its index. */
export function emphasize(total: number, matching: Row[], selected: Row[]): Uint8Array {
  const emphasis = new Uint8Array(total);
  if (matching.length === total) emphasis.fill(Emphasis.Normal);
  else for (const row of matching) emphasis[row.index] = Emphasis.Normal;
  for (const row of selected) emphasis[row.index] = Emphasis.Selected;
  return emphasis;
}
