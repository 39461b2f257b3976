// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { SHAPES, type Shape } from "../model/status";

/** The monospace font of the names in cells, and the width of its letters in CSS pixels. */
export const MONO = { font: '10px "JetBrains Mono Variable", monospace', width: 6 };

/** The side of the square that holds a letter or a shape, in CSS pixels. */
const BOX = 12;

/** The visible pixels of a letter or shape. Each entry packs y, x and opacity into one byte each. */
type Stamp = Int32Array;

/** Draws letters and shapes into pixels. Each is rendered once, because thousands of canvas calls do not fit into a frame. */
export class Stamps {
  private known = new Map<Shape | number, Stamp>();
  private side: number;

  /** Ratio is the number of pixels in a CSS pixel. */
  constructor(
    private pixels: Int32Array,
    private width: number,
    private ratio: number,
  ) {
    this.side = 2 * Math.ceil((BOX * ratio) / 2);
  }

  /** Draws a line of text around a pixel. */
  write(text: string, x: number, y: number, colour: number) {
    const step = MONO.width * this.ratio;
    for (let n = 0; n < text.length; n++) this.draw(text.charCodeAt(n), x + Math.round((n - (text.length - 1) / 2) * step), y, colour);
  }

  /** Draws the shape of a state, or the letter with a code, around a pixel. */
  draw(what: Shape | number, x: number, y: number, colour: number) {
    const { pixels, width, side } = this;
    const stamp = this.known.get(what) ?? this.render(what);
    const left = x - (side >> 1);
    const top = y - (side >> 1);
    for (let n = 0; n < stamp.length; n++) {
      const column = left + ((stamp[n] >> 8) & 255);
      const at = (top + (stamp[n] >> 16)) * width + column;
      if (column >= 0 && column < width && at >= 0 && at < pixels.length) pixels[at] = blend(pixels[at], colour, (stamp[n] & 255) + 1);
    }
  }

  private render(what: Shape | number): Stamp {
    const { side, ratio } = this;
    const context = new OffscreenCanvas(side, side).getContext("2d", { willReadFrequently: true })!;
    context.setTransform(ratio, 0, 0, ratio, side / 2, side / 2);
    if (typeof what === "number") {
      Object.assign(context, { font: MONO.font, textAlign: "center", textBaseline: "middle" });
      context.fillText(String.fromCharCode(what), 0, 0);
    } else {
      context.transform(0.8, 0, 0, 0.8, -4, -4);
      context.fill(new Path2D(SHAPES[what]), "evenodd");
    }
    const { data } = context.getImageData(0, 0, side, side);
    const all = Int32Array.from({ length: side * side }, (_, n) => ((n / side) << 16) | ((n % side) << 8) | data[4 * n + 3]);
    const stamp = all.filter((entry) => entry & 255);
    this.known.set(what, stamp);
    return stamp;
  }
}

/** Mixes two opaque pixels, red and blue in one step. Share is from 0 to 256. */
function blend(below: number, above: number, share: number): number {
  const redBlue = (Math.imul(below & 0xff00ff, 256 - share) + Math.imul(above & 0xff00ff, share)) >>> 8;
  const green = ((below & 0xff00) * (256 - share) + (above & 0xff00) * share) >> 8;
  return (255 << 24) | (redBlue & 0xff00ff) | (green & 0xff00);
}
