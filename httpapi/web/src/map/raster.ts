// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Camera } from "../model/geometry";
import type { Rack } from "../model/layout";
import { EMPHASES, Emphasis } from "./inks";
import { DETAIL, type Scene, tail } from "./scene";
import { Stamps } from "./stamps";

/** The grid of a rack in whole pixels: the edges of its cells from the rack's corner, and the gap before each edge. */
interface Grid {
  xs: Int32Array;
  ys: Int32Array;
  gap: number;
}

/** Writes cells straight into pixels, which is faster than fillRect or WebGL without a GPU. */
export class Raster {
  readonly image: ImageData;
  private pixels: Int32Array;
  private stamps: Stamps;

  /** Ratio is the number of pixels in a CSS pixel. */
  constructor(
    readonly width: number,
    readonly height: number,
    readonly ratio: number,
  ) {
    this.image = new ImageData(width, height);
    this.pixels = new Int32Array(this.image.data.buffer);
    this.stamps = new Stamps(this.pixels, width, ratio);
  }

  /** Replaces the image with the cells of the given racks. */
  draw(scene: Scene, camera: Camera, racks: Rack[]) {
    const { layout, inks } = scene;
    const { pixels, width, height, ratio } = this;
    const cell = { width: layout.cell.width * camera.zoom, height: layout.cell.height * camera.zoom };
    const side = Math.min(cell.width, cell.height);
    const edges = (count: number, step: number) => new Int32Array(count + 1).map((_, n) => Math.round(n * step * ratio));
    const gap = side < DETAIL.gap ? 0 : Math.round(cell.width < DETAIL.name ? ratio : 2 * ratio);
    const grid = { xs: edges(layout.columns, cell.width), ys: edges(layout.lines, cell.height), gap };
    const left = (rack: Rack) => Math.round((rack.x * camera.zoom + camera.x) * ratio) | 0;
    const top = (rack: Rack) => Math.round((rack.y * camera.zoom + camera.y) * ratio) | 0;
    const large = side >= DETAIL.shape;

    // Only the top line of pixels of each cell is written. Racks side by side share it, so it is then copied down at full width.
    const bottoms = new Int32Array(height);
    for (const rack of racks) this.fillRack(scene, rack, left(rack), top(rack), grid, (large ? inks.large : inks.small).fill, bottoms);
    for (let y = 0, bottom = 0; y < height; y++) {
      if (bottoms[y]) bottom = bottoms[y];
      else if (y < bottom) pixels.copyWithin(y * width, (y - 1) * width, y * width);
      else pixels.fill(inks.background, y * width, (y + 1) * width);
    }
    if (large) for (const rack of racks) this.labelRack(scene, rack, left(rack), top(rack), grid, cell.width);
  }

  /** Writes the top line of each cell, and notes in bottoms how far down that line reaches. A flag is a stripe at the left edge. */
  private fillRack(scene: Scene, { indexes }: Rack, x: number, y: number, { xs, ys, gap }: Grid, fills: Int32Array, bottoms: Int32Array) {
    const { pixels, width, height } = this;
    const { emphasis, flags } = scene;
    const { codes } = scene.colouring;
    const columns = xs.length - 1;
    const stripe = Math.round(Math.min(xs[1] / 2, 6 * this.ratio));
    for (let first = 0, line = 0; first < indexes.length; first += columns, line++) {
      const top = Math.max(0, y + ys[line]);
      const bottom = Math.min(height, y + ys[line + 1] - gap);
      if (top >= bottom) continue;
      const start = top * width;
      if (!bottoms[top]) pixels.fill(scene.inks.background, start, start + width);
      bottoms[top] = bottom;
      for (let column = 0; column < columns && first + column < indexes.length; column++) {
        const index = indexes[first + column];
        const pixel = fills[codes[index] * EMPHASES + emphasis[index]];
        const end = start + Math.min(width, x + xs[column + 1] - gap);
        for (let at = start + Math.max(0, x + xs[column]); at < end; at++) pixels[at] = pixel;
        if (!flags[index] || emphasis[index] === Emphasis.Dimmed) continue;
        const stripeEnd = Math.min(end, start + x + xs[column] + stripe);
        for (let at = start + Math.max(0, x + xs[column]); at < stripeEnd; at++) pixels[at] = scene.inks.flag;
      }
    }
  }

  /** Adds shapes, names and the frames of the selection. */
  private labelRack({ colouring, emphasis, inks }: Scene, rack: Rack, x: number, y: number, { xs, ys, gap }: Grid, cellWidth: number) {
    const columns = xs.length - 1;
    const named = cellWidth >= DETAIL.name;
    for (let n = 0; n < rack.indexes.length; n++) {
      const line = Math.floor(n / columns);
      const left = x + xs[n % columns];
      const right = x + xs[(n % columns) + 1] - gap;
      const top = y + ys[line];
      const bottom = y + ys[line + 1] - gap;
      if (right <= 0 || bottom <= 0 || left >= this.width || top >= this.height) continue;
      const index = rack.indexes[n];
      const { shape } = colouring.categories[colouring.codes[index]];
      const colour = inks.large.text[colouring.codes[index] * EMPHASES + emphasis[index]];
      const marked = shape !== "on" && shape !== "off";
      const apart = marked && named ? Math.round(7 * this.ratio) : 0;
      if (marked) this.stamps.draw(shape, (left + right) >> 1, ((top + bottom) >> 1) - apart, colour);
      if (named) this.stamps.write(tail(rack.rows[n].name, cellWidth - 6), (left + right) >> 1, ((top + bottom) >> 1) + apart, colour);
      if (emphasis[index] !== Emphasis.Selected) continue;
      // The inner line sets the frame off from a fill of similar lightness.
      if (named) this.frame(left, top, right, bottom, 4, inks.background);
      this.frame(left, top, right, bottom, 2, inks.frame);
    }
  }

  private frame(left: number, top: number, right: number, bottom: number, cssPixels: number, pixel: number) {
    const thickness = Math.round(cssPixels * this.ratio);
    this.fill(left, top, right, top + thickness, pixel);
    this.fill(left, bottom - thickness, right, bottom, pixel);
    this.fill(left, top, left + thickness, bottom, pixel);
    this.fill(right - thickness, top, right, bottom, pixel);
  }

  private fill(left: number, top: number, right: number, bottom: number, pixel: number) {
    const { pixels, width, height } = this;
    for (let y = Math.max(0, top); y < Math.min(height, bottom); y++) {
      for (let x = Math.max(0, left); x < Math.min(width, right); x++) pixels[y * width + x] = pixel;
    }
  }
}
